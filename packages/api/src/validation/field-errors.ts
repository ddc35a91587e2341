/** Collects the errors of an object by field path, with Kubernetes' messages. */
import { formatCount } from "@sagong/base";
import { ApiError } from "../api-status.ts";
import { writeJson } from "../codec/json.ts";
import type { StatusCause } from "../gen/meta-v1.ts";
import { MAX_BODY_BYTES, MAX_LISTED_ERRORS } from "../limits.ts";

/** Adding an error throws `ApiError` Invalid once there are too many errors to list. */
export class FieldErrors {
  readonly causes: StatusCause[] = [];
  #characters = 0;
  readonly #begun = new WeakSet<object>();

  /**
   * Marks a part as checked. Returns false if the part was checked before, so that its errors are
   * not reported twice.
   */
  begin(part: object): boolean {
    if (this.#begun.has(part)) return false;
    this.#begun.add(part);
    return true;
  }

  required(field: string, why = ""): void {
    this.#add("FieldValueRequired", field, `Required value${why === "" ? "" : `: ${why}`}`);
  }

  invalid(field: string, value: unknown, why: string): void {
    this.#add("FieldValueInvalid", field, `Invalid value: ${formatValue(value)}: ${why}`);
  }

  /** Reports a value of the wrong type. */
  wrongType(field: string, value: unknown, why: string): void {
    this.#add("FieldValueTypeInvalid", field, `Invalid value: ${formatValue(value)}: ${why}`);
  }

  /** Reports an invalid value without showing it, because it is too large. */
  invalidWithoutValue(field: string, why: string): void {
    this.#add("FieldValueInvalid", field, `Invalid value: ${why}`);
  }

  duplicate(field: string, value: unknown, why = ""): void {
    const detail = why === "" ? "" : `: ${why}`;
    this.#add("FieldValueDuplicate", field, `Duplicate value: ${formatValue(value)}${detail}`);
  }

  /** Reports a duplicate value without showing it, because it is too large. */
  duplicateWithoutValue(field: string): void {
    this.#add("FieldValueDuplicate", field, "Duplicate value");
  }

  notSupported(field: string, value: unknown, supported: readonly string[]): void {
    const list = supported.map((one) => JSON.stringify(one)).join(", ");
    this.#add(
      "FieldValueNotSupported",
      field,
      `Unsupported value: ${formatValue(value)}: supported values: ${list}`,
    );
  }

  forbidden(field: string, why: string): void {
    this.#add("FieldValueForbidden", field, `Forbidden: ${why}`);
  }

  notFound(field: string, value: unknown, why = ""): void {
    const detail = why === "" ? "" : `: ${why}`;
    this.#add("FieldValueNotFound", field, `Not found: ${formatValue(value)}${detail}`);
  }

  tooLong(field: string, maxBytes: number): void {
    this.#add("FieldValueTooLong", field, `Too long: may not be more than ${maxBytes} bytes`);
  }

  tooMany(field: string, count: number, most: number): void {
    const why = `must have at most ${formatCount(most, "item")}`;
    this.#add("FieldValueTooMany", field, `Too many: ${count}: ${why}`);
  }

  #add(reason: string, field: string, message: string): void {
    if (this.causes.length >= MAX_LISTED_ERRORS || this.#characters > MAX_BODY_BYTES)
      throw tooManyErrors(this.causes);
    this.#characters += field.length + message.length;
    this.causes.push({ reason, field, message });
  }
}

function tooManyErrors(causes: readonly StatusCause[]): ApiError {
  const list = causes.map(({ field, message }) => `${field}: ${message}`).join(", ");
  const text = `the object has more than ${causes.length} errors, and the first are: [${list}]`;
  return new ApiError("Invalid", text, { causes });
}

function formatValue(value: unknown): string {
  return writeJson(value) ?? "null";
}
