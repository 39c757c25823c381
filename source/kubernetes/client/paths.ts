/** @param id - "NAMESPACE/NAME", or only the namespace for a list */
export function getNamespacedPath(api: string, resource: string, id: string): string {
  const [namespace, name] = id.split('/').map(encodeURIComponent);
  return `${api}/namespaces/${namespace}/${resource}${name ? `/${name}` : ''}`;
}
