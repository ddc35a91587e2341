/** Ingress classes: which controller serves the ingresses of a class. */
import { compareText } from "@sagong/base";
import type {
  Ingress,
  IngressClass,
  IngressClassParametersReference,
} from "../../gen/networking-v1.ts";
import { dnsLabelError, dnsSubdomainError } from "../../meta/names.ts";
import type { Given, Stored } from "../../resource.ts";
import { INGRESS_CLASSES } from "../../resources.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { AGE, column } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { CLASS_ANNOTATION } from "./ingress-rules.ts";
import { validateTypedReference } from "./typed-reference.ts";

/** The controller name that marks an IngressClass or GatewayClass as served by Sagong. */
export const CONTROLLER_NAME = "sagong.dev/ingress";

export const DEFAULT_CLASS_ANNOTATION = "ingressclass.kubernetes.io/is-default-class";

/**
 * Whether Sagong's controller serves the ingress. The class comes from the spec or an annotation.
 * If neither names a class, the default class applies.
 */
export function isOurIngress(
  { metadata, spec }: Ingress,
  classes: readonly Stored<IngressClass>[],
): boolean {
  const named =
    spec?.ingressClassName ??
    metadata.annotations?.[CLASS_ANNOTATION] ??
    defaultIngressClassOf(classes);
  return classes.some(
    (one) => one.metadata.name === named && one.spec?.controller === CONTROLLER_NAME,
  );
}

/**
 * Returns the default class for ingresses without a class. If several classes are marked as
 * default, the newest wins. Ties go to the first name in sort order.
 */
export function defaultIngressClassOf(
  classes: readonly Stored<IngressClass>[],
): string | undefined {
  const made = ({ metadata }: IngressClass): string => metadata.creationTimestamp ?? "";
  const nameOf = ({ metadata }: Stored): string => metadata.name;
  const found = classes
    .filter(isMarkedDefault)
    .toSorted((a, b) => compareText(made(b), made(a)) || compareText(nameOf(a), nameOf(b)));
  return found[0]?.metadata.name;
}

function isMarkedDefault({ metadata }: IngressClass): boolean {
  return metadata.annotations?.[DEFAULT_CLASS_ANNOTATION] === "true";
}

export const INGRESS_CLASS: KindDefinition<IngressClass> = {
  ...INGRESS_CLASSES,
  singular: "ingressclass",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "ingressclasses" },
  defaults: (ingressClass) => {
    const { spec } = ingressClass;
    if (!spec?.parameters || spec.parameters.scope) return ingressClass;
    const parameters = { ...spec.parameters, scope: "Cluster" };
    return { ...ingressClass, spec: { ...spec, parameters } };
  },
  strategy: { ...clientOwnedStrategy<IngressClass>(), generationOf: ({ spec = {} }) => spec },
  rules: {
    ...METADATA_ONLY,
    always: ({ spec }, errors) => {
      validateController(spec?.controller ?? "", errors);
      if (spec?.parameters) validateParameters(spec.parameters, errors);
    },
    update: ({ spec }, before, errors) => {
      if (spec?.controller !== before.spec?.controller)
        errors.invalid("spec.controller", spec?.controller ?? "", "field is immutable");
    },
  },
  warnings: NO_WARNINGS,
  columns: [
    column("Name", (ingressClass) => {
      const { name = "" } = ingressClass.metadata;
      return isMarkedDefault(ingressClass) ? `${name} (default)` : name;
    }),
    column("Controller", ({ spec }) => spec?.controller ?? ""),
    column("Parameters", ({ spec }) => parametersText(spec?.parameters)),
    AGE,
  ],
  selectableFields: [],
};

function parametersText(parameters: IngressClassParametersReference | undefined): string {
  if (!parameters) return "<none>";
  const { kind, apiGroup, name } = parameters;
  return `${kind}${apiGroup === undefined ? "" : `.${apiGroup}`}/${name}`;
}

const MAX_CONTROLLER = 250;
const HTTP_PATH = /^[A-Za-z0-9/\-._~%!$&'()*+,;=:]+$/;

/** Checks a controller's name, for example `example.com/ingress-controller`. */
function validateController(controller: string, errors: FieldErrors): void {
  const at = "spec.controller";
  if (controller === "") return errors.required(at);
  if (controller.length > MAX_CONTROLLER) errors.tooLong(at, MAX_CONTROLLER);
  const slash = controller.indexOf("/");
  const [domain, path] = [controller.slice(0, slash), controller.slice(slash + 1)];
  if (slash < 1 || path === "") {
    const why = 'must be a domain-prefixed path (such as "acme.io/foo")';
    return errors.invalid(at, controller, why);
  }
  const error = dnsSubdomainError(domain);
  if (error !== undefined) errors.invalid(at, domain, error);
  if (!HTTP_PATH.test(path)) {
    const why = "Invalid path (regex used for validation is '[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+')";
    errors.invalid(at, path, why);
  }
}

const SCOPES = ["Cluster", "Namespace"];

function validateParameters(
  parameters: Given<IngressClassParametersReference>,
  errors: FieldErrors,
): void {
  const at = "spec.parameters";
  const { scope = "", namespace } = parameters;
  validateTypedReference(parameters, at, errors);
  if (!SCOPES.includes(scope)) return errors.notSupported(`${at}.scope`, scope, SCOPES);
  if (scope === "Cluster") {
    if (namespace !== undefined)
      errors.forbidden(`${at}.namespace`, "`parameters.scope` is set to 'Cluster'");
  } else if (namespace === undefined)
    errors.required(`${at}.namespace`, "`parameters.scope` is set to 'Namespace'");
  else {
    const error = dnsLabelError(namespace);
    if (error !== undefined) errors.invalid(`${at}.namespace`, namespace, error);
  }
}
