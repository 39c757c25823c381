/** File names are limited to 255 bytes. */
const maxTitleLength = 100;

/** Returns a shell-safe name such as "ryzen-kubelet-20261123-055100.log". `extension` has no leading dot. */
export function buildTimestampedFileName(title: string, extension: string, now: Date): string {
  const digits = (value: number) => String(value).padStart(2, '0');
  const day = [now.getFullYear(), now.getMonth() + 1, now.getDate()].map(digits).join('');
  const time = [now.getHours(), now.getMinutes(), now.getSeconds()].map(digits).join('');
  // Other programs would take a leading - for an option, and a leading dot would hide the file.
  const name = title
    .replace(/[^A-Za-z0-9.]+/g, '-')
    .slice(0, maxTitleLength)
    .replace(/^[-.]+|[-.]+$/g, '');
  return `${name || 'log'}-${day}-${time}.${extension}`;
}
