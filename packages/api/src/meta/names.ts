/** Formats of names, labels and keys, with Kubernetes' messages (apimachinery validation). */

const DNS_LABEL = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/;
const DNS_SUBDOMAIN = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/;
const LETTER_LABEL = /^[a-z]([-a-z0-9]*[a-z0-9])?$/;
const QUALIFIED = /^([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$/;
const LABEL_VALUE = /^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$/;

const NONE: readonly string[] = [];

/** The first error of the name. Undefined if it is valid. */
export function dnsLabelError(name: string): string | undefined {
  return dnsLabelErrors(name)[0];
}

export function dns1035LabelError(name: string): string | undefined {
  return dns1035LabelErrors(name)[0];
}

export function dnsSubdomainError(name: string): string | undefined {
  return dnsSubdomainErrors(name)[0];
}

export function dnsLabelErrors(name: string): readonly string[] {
  const isLong = name.length > 63;
  if (!isLong && DNS_LABEL.test(name)) return NONE;
  const errors = isLong ? ["must be no more than 63 characters"] : [];
  if (DNS_LABEL.test(name)) return errors;
  // If the name is a valid subdomain, only its dots are wrong.
  return [...errors, DNS_SUBDOMAIN.test(name) ? "must not contain dots" : LABEL_FORM];
}

export function dnsSubdomainErrors(name: string): readonly string[] {
  const isLong = name.length > 253;
  if (!isLong && DNS_SUBDOMAIN.test(name)) return NONE;
  const errors = isLong ? ["must be no more than 253 characters"] : [];
  return DNS_SUBDOMAIN.test(name) ? errors : [...errors, SUBDOMAIN_FORM];
}

/** Checks a label that must begin with a letter (RFC 1035), such as the name of an API version. */
export function dns1035LabelErrors(name: string): readonly string[] {
  const errors = name.length > 63 ? ["must be no more than 63 characters"] : [];
  return LETTER_LABEL.test(name) ? errors : [...errors, LETTER_LABEL_FORM];
}

const LETTER_LABEL_FORM =
  "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character (e.g. 'my-name',  or 'abc-123', regex used for validation is '[a-z]([-a-z0-9]*[a-z0-9])?')";
const LABEL_FORM =
  "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')";
const SUBDOMAIN_FORM =
  "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')";

/** Checks the key of a label, and other names of this format (`example.com/name`). */
export function qualifiedNameError(name: string): string | undefined {
  return qualifiedNameErrors(name)[0];
}

export function qualifiedNameErrors(name: string): readonly string[] {
  if (name.length <= 63 && QUALIFIED.test(name)) return NONE;
  const parts = name.split("/");
  const last = parts.at(-1) ?? "";
  if (parts.length > 2) {
    return [
      `a valid label key ${QUALIFIED_ERROR} with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')`,
    ];
  }
  const errors: string[] = [];
  if (parts.length === 2) {
    const prefix = parts[0] ?? "";
    // Kubernetes counts the prefix in bytes in this message (api/validate/content).
    const wrong = prefix === "" ? ["must be non-empty"] : dnsSubdomainErrors(prefix);
    errors.push(...wrong.map((one) => `prefix part ${one.replace("253 characters", "253 bytes")}`));
  }
  if (last === "") errors.push("name part must be non-empty");
  if (last.length > 63) errors.push("name part must be no more than 63 bytes");
  if (!QUALIFIED.test(last)) errors.push(`name part ${QUALIFIED_ERROR}`);
  return errors;
}

const QUALIFIED_ERROR =
  "must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')";

export function labelValueErrors(value: string): readonly string[] {
  if (value.length <= 63 && LABEL_VALUE.test(value)) return NONE;
  const errors: string[] = [];
  if (value.length > 63) errors.push("must be no more than 63 bytes");
  if (!LABEL_VALUE.test(value)) {
    errors.push(
      "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345', regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')",
    );
  }
  return errors;
}

/** Checks a name that becomes a segment of a URL path (apimachinery: IsValidPathSegmentName). */
export function pathSegmentErrors(name: string): readonly string[] {
  if (name === "." || name === "..") return [`may not be '${name}'`];
  return ["/", "%"]
    .filter((char) => name.includes(char))
    .map((char) => `may not contain '${char}'`);
}

/** Checks a host name with a wildcard, for example `*.example.com`. */
export function wildcardError(host: string): string | undefined {
  if (host.length > 253) return "must be no more than 253 characters";
  if (host.startsWith("*.") && DNS_SUBDOMAIN.test(host.slice(2))) return undefined;
  return "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must consist of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric character (e.g. '*.example.com', regex used for validation is '\\*\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')";
}
