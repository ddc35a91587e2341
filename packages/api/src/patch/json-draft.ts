/**
 * A JSON document that is changed step by step, while the original stays as it is. Each object or
 * list is copied once, before its first change. Unchanged parts are shared with the original.
 */
import { isRecord } from "@sagong/base";
import { ApiError } from "../api-status.js";
import { fieldOf } from "../codec/json-tree.js";

export type JsonPath = readonly string[];

type Container = unknown[] | Record<string, unknown>;

/** All methods throw `ApiError` Invalid if the path does not exist. */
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
    return path.reduce((parent, step) => childOf(parent, step, path), this.#root);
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
    const parent = this.#parentOf(path);
    childOf(parent, step, path);
    setChild(parent, step, value);
  }

  /** Returns the removed value. */
  remove(path: JsonPath): unknown {
    const value = this.read(path);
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
      if (copy !== child) setChild(parent, step, copy);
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

function setChild(parent: Container, step: string, value: unknown): void {
  if (Array.isArray(parent)) parent[Number(step)] = value;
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
  const index = /^(0|[1-9]\d*)$/.test(step) ? Number(step) : -1;
  if (index < 0 || index > max) throw missingPathError(path);
  return index;
}

function missingPathError(path: JsonPath): ApiError {
  return new ApiError(
    "Invalid",
    `the server rejected our request due to an error in our request: the path /${path.join("/")} does not exist`,
  );
}
