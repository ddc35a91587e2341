/** Errors of values, with the messages of Kubernetes' schema validator (k8s.io/kube-openapi/pkg/validation). */
import { writeJson } from "../codec/json.ts";
import { MAX_LISTED_ERRORS } from "../limits.ts";
import type { FieldErrors } from "../validation/field-errors.ts";

export interface ValueError {
  /** Identifies the error. Equal texts are reported once. */
  readonly text: string;
  addTo(errors: FieldErrors): void;
}

/** The result of a check. `matches` ranks alternative schemas by how well they fit. */
export class ValueResult {
  readonly errors: ValueError[] = [];
  matches = 0;
  #texts: Set<string> | undefined;

  /** A result keeps one more error than a response lists, so that it can mention further errors. */
  get isFull(): boolean {
    return this.errors.length > MAX_LISTED_ERRORS;
  }

  add(error: ValueError): void {
    if (this.isFull || this.#texts?.has(error.text)) return;
    (this.#texts ??= new Set()).add(error.text);
    this.errors.push(error);
  }

  merge({ errors, matches }: ValueResult): void {
    for (const error of errors) this.add(error);
    this.matches += matches;
  }
}

/** Kubernetes reports `<nil>` as the path of the root. */
function displayPath(path: string): string {
  return path === "" ? "<nil>" : path.replace(/^\./, "");
}

export function invalidValue(path: string, value: unknown, why: string): ValueError {
  const text = `${path} in body ${why}`;
  return { text, addTo: (errors) => errors.invalid(displayPath(path), value, text) };
}

export function wrongType(path: string, expected: string, got: string): ValueError {
  const text = `${path} in body must be of type ${expected}: ${JSON.stringify(got)}`;
  return { text, addTo: (errors) => errors.wrongType(displayPath(path), got, text) };
}

export function missingField(path: string): ValueError {
  return {
    text: `${path} in body is required`,
    addTo: (errors) => errors.required(displayPath(path)),
  };
}

export function notInEnum(path: string, value: unknown, allowed: readonly unknown[]): ValueError {
  const supported = allowed.map((one) => (typeof one === "string" ? one : writeJson(one)));
  return {
    text: `${path} in body should be one of ${supported.join(" ")}`,
    addTo: (errors) => errors.notSupported(displayPath(path), value, supported),
  };
}

export function tooLong(path: string, most: number): ValueError {
  return {
    text: `${path} in body should be at most ${most} chars long`,
    addTo: (errors) => errors.tooLong(displayPath(path), most),
  };
}

export function tooMany(path: string, count: number, most: number): ValueError {
  return {
    text: `${path} in body should have at most ${most} items`,
    addTo: (errors) => errors.tooMany(displayPath(path), count, most),
  };
}

/** An error of combined schemas (`anyOf`, `oneOf`, …). Kubernetes names the field only in the text. */
export function combinedSchemaError(text: string): ValueError {
  return { text, addTo: (errors) => errors.invalid("<nil>", "", text) };
}
