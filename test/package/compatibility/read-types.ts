/** Asks the compiler for the types that the entries of the package export. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as ts from "typescript/sync";
import { repositoryRoot } from "../../support/repository-root.ts";
import type { Shape, SignatureNode, TypeGraph, TypeNode } from "./type-graph.ts";
import { COMPUTED } from "./type-graph.ts";

/** `root` has the sources of a version, with its packages linked in `node_modules/@sagong`. */
export function readTypes(root: string): TypeGraph {
  const entries = entriesOf(root);
  const folder = mkdtempSync(`${tmpdir()}/sagong-types-`);
  const config = `${folder}/tsconfig.json`;
  const compilerOptions = {
    composite: false,
    typeRoots: [`${repositoryRoot()}/node_modules/@types`],
    types: ["node"],
  };
  const files = [...entries.values()];
  writeFileSync(
    config,
    JSON.stringify({ extends: `${root}/tsconfig.json`, compilerOptions, files }),
  );
  const api = new ts.API({ cwd: folder });
  try {
    const project = api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config);
    return new GraphReader(assertDefined(project), root).read(entries);
  } finally {
    api.close();
    rmSync(folder, { recursive: true });
  }
}

/** The name that users import → the source file. */
function entriesOf(root: string): ReadonlyMap<string, string> {
  const manifest: { exports: Record<string, { types: string }> } = JSON.parse(
    readFileSync(`${root}/package.json`, "utf8"),
  );
  return new Map(
    Object.entries(manifest.exports)
      .filter(([, target]) => typeof target !== "string")
      .map(([entry, { types }]) => [
        entry.replace(".", "sagong"),
        types.replace(/^\.\/dist\/types\/(\w+)\/(.*)\.d\.ts$/, `${root}/packages/$1/src/$2.ts`),
      ]),
  );
}

class GraphReader {
  readonly #project: ts.Project;
  readonly #checker: ts.Checker;
  readonly #packages: string;
  readonly #names = new Map<number, string>();
  readonly #shapes = new Map<string, Shape>();

  constructor(project: ts.Project, root: string) {
    this.#project = project;
    this.#checker = project.checker;
    this.#packages = `${root}/packages/`.toLowerCase();
  }

  read(entries: ReadonlyMap<string, string>): TypeGraph {
    const checker = this.#checker;
    const exports: Record<string, TypeNode> = {};
    for (const [entry, file] of entries) {
      const source = assertDefined(this.#project.program.getSourceFile(file));
      for (const one of checker.getExportsOfModule(
        assertDefined(checker.getSymbolAtLocation(source)),
      )) {
        const symbol = one.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(one) : one;
        const add = (kind: string, type: ts.Type | undefined): void => {
          exports[`${entry} ${kind} ${one.name}`] = this.#node(assertDefined(type), one.name);
        };
        if (symbol.flags & ts.SymbolFlags.Type)
          add("type", checker.getDeclaredTypeOfSymbol(symbol));
        if (symbol.flags & ts.SymbolFlags.Value) add("value", checker.getTypeOfSymbol(symbol));
      }
    }
    return { exports, shapes: Object.fromEntries(this.#shapes) };
  }

  /** `place` names the type if it has no name. */
  #node(type: ts.Type, place: string): TypeNode {
    const checker = this.#checker;
    const all = (types: readonly ts.Type[]): TypeNode[] =>
      types.map((one) => this.#node(one, place));
    if (type.isErrorType()) throw new Error(`The compiler cannot resolve the type of ${place}`);
    if (type.isUnionType()) return { union: all(type.getTypes()) };
    if (type.isIntrinsicType()) return type.intrinsicName;
    if (type.isLiteralType()) return checker.typeToString(type);
    if (type.isTemplateLiteralType()) return "string";
    if (type.isTypeParameter()) {
      const constraint = checker.getBaseConstraintOfType(type);
      return constraint ? this.#node(constraint, place) : COMPUTED;
    }
    if (type.isIntersectionType()) return this.#reference(type, place);
    if (!type.isObjectType()) return COMPUTED;
    const symbol = type.getSymbol();
    const isAnonymous = symbol === undefined || symbol.name.startsWith("__");
    const of = (): TypeNode[] =>
      type.isTypeReference() ? all(checker.getTypeArguments(type)) : [];
    if (checker.isTupleType(type)) return { generic: "tuple", of: of() };
    if (checker.isArrayType(type)) return { generic: "array", of: of().slice(0, 1) };
    if (isAnonymous || this.#isOwnDeclaration(symbol)) return this.#reference(type, place);
    return { generic: symbol.name, of: of() };
  }

  #isOwnDeclaration({ declarations: [first] }: ts.Symbol): boolean {
    return first?.path.toLowerCase().startsWith(this.#packages) ?? false;
  }

  #reference(type: ts.Type, place: string): string {
    let name = this.#names.get(type.id);
    if (name !== undefined) return `#${name}`;
    const symbol = type.getAliasSymbol() ?? type.getSymbol();
    const base =
      symbol && this.#isOwnDeclaration(symbol) && !symbol.name.startsWith("__")
        ? symbol.name
        : place;
    name = base;
    for (let count = 2; this.#shapes.has(name); count++) name = `${base}${count}`;
    this.#names.set(type.id, name);
    this.#shapes.set(name, {}); // A member may lead back to this type.
    this.#shapes.set(name, this.#shape(type));
    return `#${name}`;
  }

  #shape(type: ts.Type): Shape {
    const checker = this.#checker;
    const members: Record<string, TypeNode> = {};
    for (const member of checker.getPropertiesOfType(type)) {
      // Skips private members, and members that a class inherits from the platform, such as
      // `stack`.
      if (/^(?:__)?#/.test(member.name) || member.name === "prototype") continue;
      if (member.declarations.length > 0 && !this.#isOwnDeclaration(member)) continue;
      const name = member.name.replace(/^__@(\w+)@\d+$/, "[Symbol.$1]");
      const mark = member.flags & ts.SymbolFlags.Optional ? "?" : "";
      members[`${name}${mark}`] = this.#node(assertDefined(checker.getTypeOfSymbol(member)), name);
    }
    for (const { keyType, valueType } of checker.getIndexInfosOfType(type))
      members[`[${checker.typeToString(keyType)}]`] = this.#node(valueType, "entry");
    const [calls = [], constructs = []] = [ts.SignatureKind.Call, ts.SignatureKind.Construct].map(
      (kind) => checker.getSignaturesOfType(type, kind).map((one) => this.#signature(one)),
    );
    return {
      ...(Object.keys(members).length > 0 && { members }),
      ...(calls.length > 0 && { calls }),
      ...(constructs.length > 0 && { constructs }),
    };
  }

  #signature(signature: ts.Signature): SignatureNode {
    const checker = this.#checker;
    const symbols = signature.getParameters();
    const parameters = symbols.map((one) =>
      this.#node(assertDefined(checker.getTypeOfSymbol(one)), one.name),
    );
    const result = this.#node(assertDefined(checker.getReturnTypeOfSignature(signature)), "result");
    return { parameters, required: symbols.findLastIndex(isRequired) + 1, result };
  }
}

function isRequired({ valueDeclaration }: ts.Symbol): boolean {
  const node = valueDeclaration?.resolve() ?? {};
  return ["questionToken", "initializer", "dotDotDotToken"].every(
    (part) => !Reflect.get(node, part),
  );
}

function assertDefined<T>(value: T | undefined): T {
  if (value === undefined) throw new Error("The compiler has given no answer");
  return value;
}
