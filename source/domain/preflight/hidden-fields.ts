/**
 * What Talos accepts although its schemas omit it: the documents of 1.6, oversights and deprecated fields. These lines come
 * from the types in pkg/machinery/config/types, and take precedence over the published ones.
 */
export const hiddenFields = `
: EventSinkConfig@v1.6.0 KmsgLogConfig@v1.6.0 SideroLinkConfig@v1.6.0
: NetworkDefaultActionConfig@v1.6.0 NetworkRuleConfig@v1.6.0
: ImageVerificationConfig@v1.13.0
ContainerConfig.dependsOn: network@v1.15.0
ContainerConfig.lifecycle.dependsOn: networks
ImageVerificationConfig: apiVersion kind rules
ImageVerificationConfig.rules: deny image keyless publicKey skip
ImageVerificationConfig.rules.keyless: issuer subject subjectRegex
ImageVerificationConfig.rules.publicKey: certificate
RegistryTLSConfig.clientIdentity: cert
v1alpha1: persist
v1alpha1.cluster: allowSchedulingOnMasters
v1alpha1.cluster.etcd: subnet
v1alpha1.machine.install: bootloader
v1alpha1.machine.network.interfaces: cidr
v1alpha1.machine.network.interfaces.vlans: cidr
`;
