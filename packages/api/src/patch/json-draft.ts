/**
 * A JSON document that is changed step by step, while the original stays as it is. Each object or
 * list is copied once, before its first change. Unchanged parts are shared with the original.
 */
import { isRecord } from "@sagong/base";
import { ApiError } from "../api-status.ts";
import { fieldOf } from "../codec/json-tree.ts";

export type JsonPath = readonly string[];

type Container = unknown[] | Record<string, unknown>;

/**
 * All methods throw `ApiError` Invalid if the path does not exist. Operators rely on these exceptions
 * to RFC 6902, which Kubernetes has from evanphx/json-patch v4:
 * - The last field of a path may be missing. It reads as null, and can be replaced.
 * - A negative index counts from the end of the list.
 */
export class JsonDraft {
  #root: unknown;
  /** The copies that may be changed in place. Each copy appears only once in the document. */
  readonly #copies = new Set<unknown>();

  constructor(document: unknown) {
    this.#root = document;
  }

  get value(): unknown {
    return this.#root;
  }

  read(path: JsonPath): unknown {
    return path.reduce((parent, step, i) => {
      const isLastField = i === path.length - 1 && isRecord(parent);
      if (!isLastField) return childOf(parent, step, path);
      return Object.hasOwn(parent, step) ? (parent[step] ?? null) : null;
    }, this.#root);
  }

  /** Inserts the value into a list, or sets a field. */
  add(path: JsonPath, value: unknown): void {
    const step = path.at(-1);
    if (step === undefined) {
      this.#root = value;
      return;
    }
    const parent = this.#parentOf(path);
    if (!Array.isArray(parent)) setField(parent, step, value);
    else if (step === "-") parent.push(value);
    else parent.splice(indexOf(step, parent.length, path), 0, value);
  }

  replace(path: JsonPath, value: unknown): void {
    const step = path.at(-1);
    if (step === undefined) {
      this.#root = value;
      return;
    }
    setChild(this.#parentOf(path), step, value, path);
  }

  /** Returns the removed value. */
  remove(path: JsonPath): unknown {
    const value = path.reduce((parent, step) => childOf(parent, step, path), this.#root);
    const step = path.at(-1);
    if (step === undefined) this.#root = undefined;
    else {
      const parent = this.#parentOf(path);
      if (Array.isArray(parent)) parent.splice(Number(step), 1);
      else delete parent[step];
    }
    return value;
  }

  /**
   * Returns the object or list that holds the path's last step. The result may be changed in place.
   */
  #parentOf(path: JsonPath): Container {
    let parent = this.#copyOf(this.#root, path);
    this.#root = parent;
    for (const step of path.slice(0, -1)) {
      const child = childOf(parent, step, path);
      const copy = this.#copyOf(child, path);
      if (copy !== child) setChild(parent, step, copy, path);
      parent = copy;
    }
    return parent;
  }

  #copyOf(value: unknown, path: JsonPath): Container {
    if (this.#copies.has(value)) return value as Container; // Only containers are added below.
    if (!Array.isArray(value) && !isRecord(value)) throw missingPathError(path);
    const copy: Container = Array.isArray(value) ? value.slice() : { ...value };
    this.#copies.add(copy);
    return copy;
  }
}

function childOf(parent: unknown, step: string, path: JsonPath): unknown {
  if (Array.isArray(parent)) return parent[indexOf(step, parent.length - 1, path)];
  const child = isRecord(parent) && Object.hasOwn(parent, step) ? fieldOf(parent, step) : undefined;
  if (child === undefined) throw missingPathError(path);
  return child;
}

function setChild(parent: Container, step: string, value: unknown, path: JsonPath): void {
  if (Array.isArray(parent)) parent[indexOf(step, parent.length - 1, path)] = value;
  else setField(parent, step, value);
}

/**
 * Sets a field, even one named `__proto__`. A plain assignment to that name would change the
 * prototype.
 */
function setField(parent: Record<string, unknown>, name: string, value: unknown): void {
  if (name !== "__proto__") parent[name] = value;
  else Object.defineProperty(parent, name, { value, ...ORDINARY });
}

const ORDINARY = { enumerable: true, writable: true, configurable: true } as const;

function indexOf(step: string, max: number, path: JsonPath): number {
  if (!/^(0|-?[1-9]\d*)$/.test(step)) throw missingPathError(path);
  const index = Number(step) + (step.startsWith("-") ? max + 1 : 0);
  if (index < 0 || index > max) throw missingPathError(path);
  return index;
}

function missingPathError(path: JsonPath): ApiError {
  return new ApiError(
    "Invalid",
    `the server rejected our request due to an error in our request: the path /${path.join("/")} does not exist`,
  );
}
