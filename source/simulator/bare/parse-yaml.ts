/** This file lets the YAML package load lazily: most calls do not need it, and a bundle cannot import it by name. */
export { parse, stringify } from 'yaml';
