/**
 * Checks for strings in special formats, with Kubernetes' messages (apimachinery util/validation).
 * Each function returns all errors, or an empty list if the text is valid.
 */

const NONE: readonly string[] = [];

const MAX_PORT_NAME = 15;
const PORT_NAME = /^[a-z0-9]+(?:-[a-z0-9]+)*$/;

export function portNameErrors(name: string): readonly string[] {
  if (name.length <= MAX_PORT_NAME && PORT_NAME.test(name) && /[a-z]/.test(name)) return NONE;
  const errors: string[] = [];
  if (name.length > MAX_PORT_NAME) errors.push(`must be no more than ${MAX_PORT_NAME} characters`);
  if (!/^[-a-z0-9]+$/.test(name))
    errors.push("must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)");
  if (!/[a-z]/.test(name)) errors.push("must contain at least one letter (a-z)");
  if (name.includes("--")) errors.push("must not contain consecutive hyphens");
  if (name.startsWith("-") || name.endsWith("-"))
    errors.push("must not begin or end with a hyphen");
  return errors;
}

/** Since Kubernetes 1.34, environment variables can have any name that the operating system allows. */
export function variableNameErrors(name: string): readonly string[] {
  if (/^[ -<>-~]*$/.test(name)) return NONE;
  return [
    "a valid environment variable name must consist only of printable ASCII characters other than '='",
  ];
}

const MAX_CONFIG_KEY = 253;

/** Checks the key of a config map or secret, which becomes a file name. */
export function configKeyErrors(key: string): readonly string[] {
  if (key.length <= MAX_CONFIG_KEY && /^(?!\.\.|\.$)[-._a-zA-Z0-9]+$/.test(key)) return NONE;
  const errors: string[] = [];
  if (key.length > MAX_CONFIG_KEY) errors.push(`must be no more than ${MAX_CONFIG_KEY} characters`);
  if (!/^[-._a-zA-Z0-9]+$/.test(key)) {
    errors.push(
      "a valid config key must consist of alphanumeric characters, '-', '_' or '.' (e.g. 'key.name',  or 'KEY_NAME',  or 'key-name', regex used for validation is '[-._a-zA-Z0-9]+')",
    );
  }
  if (key === "." || key === "..") errors.push(`must not be '${key}'`);
  else if (key.startsWith("..")) errors.push("must not start with '..'");
  return errors;
}

export function headerNameErrors(name: string): readonly string[] {
  if (/^[-A-Za-z0-9]+$/.test(name)) return NONE;
  return [
    "a valid HTTP header must consist of alphanumeric characters or '-' (e.g. 'X-Header-Name', regex used for validation is '[-A-Za-z0-9]+')",
  ];
}

/** Checks that a path never goes up to a parent folder. */
export function parentSegmentErrors(path: string): readonly string[] {
  return path.includes("..") && path.split("/").includes("..") ? ["must not contain '..'"] : NONE;
}

/** Checks a path below a folder. */
export function relativePathErrors(path: string): readonly string[] {
  const backsteps = parentSegmentErrors(path);
  return path.startsWith("/") ? ["must be a relative path", ...backsteps] : backsteps;
}

/** Checks a path inside a volume. Names that begin with `..` are reserved for the node agent. */
export function volumePathErrors(path: string): readonly string[] {
  const errors = relativePathErrors(path);
  const isReserved = path.startsWith("..") && !path.startsWith("../");
  return isReserved ? [...errors, "must not start with '..'"] : errors;
}
