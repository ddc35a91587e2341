/** Compiles a rule of `x-kubernetes-validations` against the types of its value (schema/cel/compilation.go). */
import { kubernetesEnvironment } from "../cel/expression.ts";
import { compile, type Program } from "../cel/language/compile.ts";
import { type Environment, extend, type TypeProvider } from "../cel/language/environment.ts";
import { estimateCost } from "../cel/language/estimate.ts";
import { type CelType, optionalOf } from "../cel/language/types.ts";
import type { DeclaredSchema } from "./declared-schema.ts";
import type { ValidationRule } from "./json-schema-props.ts";
import { ruleFieldPath } from "./rule-field-path.ts";

export interface CompiledRule {
  readonly rule: ValidationRule;
  readonly program: Program | undefined;
  readonly error?: string | undefined;
  readonly cost: number;
  readonly usesOldSelf: boolean;
  readonly message: CompiledMessage | undefined;
  /** The field for which a violation is reported, relative to the rule's value. */
  readonly fieldPath: string | undefined;
}

export interface CompiledMessage {
  readonly program: Program | undefined;
  readonly error?: string | undefined;
  readonly cost: number;
}

/** Compiles the rules of one value, with the variables that they can use. */
export class RuleCompiler {
  readonly #schema: DeclaredSchema;
  readonly #plain: Environment;
  readonly #optional: Environment;

  constructor(schema: DeclaredSchema, types: TypeProvider) {
    this.#schema = schema;
    const base = kubernetesEnvironment();
    const withOld = (type: CelType): Environment =>
      extend(base, {
        types,
        variables: { self: { type: schema.type, shape: schema }, oldSelf: { type, shape: schema } },
      });
    this.#plain = withOld(schema.type);
    this.#optional = withOld(optionalOf(schema.type));
  }

  compile(rule: ValidationRule): CompiledRule {
    const environment = rule.optionalOldSelf ? this.#optional : this.#plain;
    const { program, error, cost } = this.#part(rule.rule, environment, {
      kind: "bool",
      prefix: "",
      wrongType: "cel expression must evaluate to a bool",
    });
    const { messageExpression = "", fieldPath = "" } = rule;
    return {
      rule,
      program,
      error,
      cost,
      usesOldSelf: program !== undefined && usesVariable(program, "oldSelf"),
      message:
        messageExpression === ""
          ? undefined
          : this.#part(messageExpression, environment, {
              kind: "string",
              prefix: "messageExpression ",
              wrongType: "messageExpression must evaluate to a string",
            }),
      fieldPath: fieldPath === "" ? undefined : ruleFieldPath(fieldPath, this.#schema.node),
    };
  }

  #part(
    text: string,
    environment: Environment,
    wanted: { readonly kind: string; readonly prefix: string; readonly wrongType: string },
  ): CompiledMessage {
    const compiled = compile(text, environment);
    if ("error" in compiled)
      return {
        program: undefined,
        cost: 0,
        error: `${wanted.prefix}compilation failed: ${compiled.error}`,
      };
    const { program } = compiled;
    if (program.checked.type.kind !== wanted.kind)
      return { program: undefined, cost: 0, error: wanted.wrongType };
    const cost = estimateCost(program.checked, environment, { computed: this.#schema });
    return { program, cost };
  }
}

function usesVariable({ checked }: Program, variable: string): boolean {
  return [...checked.references.values()].some(
    (reference) => reference.kind === "variable" && reference.name === variable,
  );
}
