/** This is a separate file because most calls need no YAML, and a bundle cannot load the package by name. */
export { parse, stringify } from 'yaml';
