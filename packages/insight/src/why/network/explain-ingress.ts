/**
 * Explains why an ingress does not work: checks its class, its certificates, and the service behind
 * each path. Pure.
 */
import { acmeRequestsOfIngress } from "@sagong/addons/annotations";
import { INGRESS_CLASSES, INGRESSES, SECRETS, type Stored } from "@sagong/api";
import type { Ingress, IngressBackend } from "@sagong/api/gen/networking-v1";
import {
  type AnnotationFault,
  CLASS_ANNOTATION,
  CONTROLLER_NAME,
  defaultIngressClassOf,
  findForeignSettings,
  type IngressPath,
  ingressPathsOf,
  isCanary,
  pairCanary,
} from "@sagong/api/kinds";
import { compareText, formatCount } from "@sagong/base";
import {
  type Answer,
  formatList,
  nameOf,
  problemAnswer,
  healthyAnswer,
  withNamespace,
} from "../answer.ts";
import { explainFinalizers } from "../explain-deletion.ts";
import type { Facts } from "../facts.ts";
import { createLookup } from "../object-index.ts";
import { mergeSimilarAnswers } from "../similar-answers.ts";
import { transientAfterChange } from "../unobserved-change.ts";
import { explainAcme } from "./explain-acme.ts";
import { coversHost, explainCertificate } from "./explain-certificate.ts";
import { type BackendUse, followBackend } from "./follow-backend.ts";

interface LocatedBackend {
  readonly backend: IngressBackend | undefined;
  /** Host and path of the backend, for example `web.example.com/api`. */
  readonly place: string;
  readonly field: string;
}

export function explainIngress(facts: Facts, ingress: Stored<Ingress>): Answer {
  const about = nameOf("ingress", ingress);
  const held = explainFinalizers(facts, { about, object: ingress });
  if (held) return held;
  const annotations = explainAnnotations(facts, ingress);
  const certificates = explainCertificates(facts, ingress);
  const { redirectUrl } = annotations;
  const backends = redirectUrl ? [] : backendsOf(ingress);
  const errors = [
    ...annotations.closures,
    ...annotations.errors,
    ...explainClass(facts, ingress),
    ...explainShadowedPaths(facts, ingress),
    ...(certificates.every(({ isWell }) => isWell) ? explainUnusedTlsHosts(ingress) : []),
    ...certificates.filter(({ isWell }) => !isWell),
    ...backends.flatMap((one) => backendError(facts, ingress, one)),
  ];
  const [first, ...others] = errors;
  if (!first) {
    const causes = [...annotations.notes, ...certificates.filter((one) => one.about === about)];
    const answer = healthyAnswer(
      about,
      redirectUrl
        ? `redirects its requests to ${redirectUrl}`
        : `forwards ${formatCount(backends.length, "path")} to services`,
    );
    return causes.length === 0 ? answer : { ...answer, causes };
  }
  if (others.length === 0) return first;
  return problemAnswer(about, `has ${formatCount(errors.length, "problem")}`, {
    causes: mergeSimilarAnswers(errors),
  });
}

function backendsOf({ spec = {} }: Ingress): readonly LocatedBackend[] {
  const { defaultBackend, rules = [] } = spec;
  const paths = rules.flatMap(({ host = "*", http }, i) =>
    (http?.paths ?? []).map(({ path = "/", backend }, j) => ({
      backend,
      place: `${host}${path}`,
      field: `spec.rules[${i}].http.paths[${j}].backend`,
    })),
  );
  if (!defaultBackend) return paths;
  const rest = { backend: defaultBackend, place: "requests that match no rule" };
  return [...paths, { ...rest, field: "spec.defaultBackend" }];
}

export function explainClass(facts: Facts, ingress: Stored<Ingress>): readonly Answer[] {
  const { metadata, spec, status } = ingress;
  const about = nameOf("ingress", ingress);
  const classes = facts.list(INGRESS_CLASSES);
  // Some controllers serve ingresses without a class, or by the annotation alone.
  const isTaken = (status?.loadBalancer?.ingress ?? []).length > 0;
  if (!classes || isTaken) return [];
  const named = spec?.ingressClassName ?? metadata.annotations?.[CLASS_ANNOTATION];
  const name = named ?? defaultIngressClassOf(classes);
  const field = "spec.ingressClassName";
  const known = classes.flatMap((one) => one.metadata.name ?? []);
  const help = [
    known.length > 0
      ? `use an existing class: ${formatList(known)}`
      : "install an ingress controller, which creates a class (in Sagong: sagong ingress)",
  ];
  if (name === undefined)
    return [problemAnswer(about, "has no class, and there is no default class", { field, help })];
  const found = classes.find((one) => one.metadata.name === name);
  if (!found)
    return [problemAnswer(about, `names the class ${name}, which does not exist`, { field, help })];
  const controller = found.spec?.controller ?? "";
  // Other controllers only publish an address if they are configured to.
  if (facts.isSurvey && controller !== CONTROLLER_NAME) return [];
  return [
    problemAnswer(
      about,
      `has no address: ${controller}, the controller of its class ${name}, has not processed it`,
      {
        field,
        help: [`check that ${controller} is running`],
        ...transientAfterChange(facts, ingress),
      },
    ),
  ];
}

/** Explains all certificates of an ingress, or those that clients get for `host`. */
export function explainCertificates(
  facts: Facts,
  ingress: Stored<Ingress>,
  host?: string,
): readonly Answer[] {
  const about = nameOf("ingress", ingress);
  const { namespace = "" } = ingress.metadata;
  const isUsed = (hosts: readonly string[]): boolean =>
    host === undefined || hosts.length === 0 || hosts.some((one) => coversHost(one, host));
  const requests = acmeRequestsOfIngress(ingress).filter(({ hosts }) => isUsed(hosts));
  const ordered =
    requests.length > 0 && isServedBySagong(facts, ingress)
      ? explainAcme(facts, { about, object: ingress }, requests)
      : [];
  if (ordered.some(({ isWell }) => !isWell)) return ordered;
  const stored = (ingress.spec?.tls ?? []).flatMap(({ secretName: name, hosts = [] }, i) => {
    if (!name || !isUsed(hosts)) return [];
    const use = { about, namespace, name, field: `spec.tls[${i}].secretName` };
    return explainCertificate(facts, { ...use, hosts: host === undefined ? hosts : [host] }) ?? [];
  });
  return [...ordered, ...stored.filter(({ isWell }) => !isWell || ordered.length === 0)];
}

/** Explains certificates for hosts that no rule has, while the host of a rule has none. */
function explainUnusedTlsHosts(ingress: Stored<Ingress>): readonly Answer[] {
  const { tls = [], rules = [] } = ingress.spec ?? {};
  const secured = tls.flatMap(({ hosts = [] }) => hosts);
  const served = rules.flatMap(({ host }) => host ?? []);
  const unused = secured.filter(
    (name) => !served.some((host) => coversHost(name, host) || coversHost(host, name)),
  );
  const bare = served.filter((host) => !secured.some((name) => coversHost(name, host)));
  if (unused.length === 0 || bare.length === 0) return [];
  const text = `has a certificate for ${formatList(unused)}, but its rules are for ${formatList(bare)}`;
  const help = ["list the same hosts in spec.tls and spec.rules"];
  return [problemAnswer(nameOf("ingress", ingress), text, { field: "spec.tls", help })];
}

const withPath = createLookup((object) => {
  const ingress = object as Ingress; // Only used for ingresses.
  return isCanary(ingress) ? [] : ingressPathsOf(ingress).map(pathKey);
});

function pathKey({ host, path, pathType, isDefault }: IngressPath): string {
  return JSON.stringify([host, path, pathType === "Exact", isDefault]);
}

/** Explains paths that an older ingress of the namespace sends to another backend. */
function explainShadowedPaths(facts: Facts, ingress: Stored<Ingress>): readonly Answer[] {
  if (isCanary(ingress) || !isServedBySagong(facts, ingress)) return [];
  const all = facts.list(INGRESSES, ingress.metadata.namespace) ?? [];
  const ageKey = ({ metadata }: Ingress): string =>
    `${metadata.creationTimestamp} ${metadata.name}`;
  return ingressPathsOf(ingress).flatMap((path) => {
    const differs = (other: IngressPath): boolean =>
      pathKey(other) === pathKey(path) &&
      other.backend?.service?.name !== path.backend?.service?.name;
    const winner = withPath(all, pathKey(path)).find(
      (one) =>
        compareText(ageKey(one), ageKey(ingress)) < 0 &&
        isServedBySagong(facts, one) &&
        ingressPathsOf(one).some(differs),
    );
    if (!winner) return [];
    const text = `gets no requests for ${path.host || "*"}${path.path}: the older ${nameOf("ingress", winner)} has the same rule`;
    return problemAnswer(nameOf("ingress", ingress), text, {
      field: "spec.rules",
      help: ["remove one of the two rules"],
    });
  });
}

function backendError(
  facts: Facts,
  ingress: Stored<Ingress>,
  { backend, place, field }: LocatedBackend,
): readonly Answer[] {
  if (!backend?.service) return [];
  const { name, port } = backend.service;
  // For the load balancer controller of AWS, such a backend names an annotation.
  if (port?.name === "use-annotation") return [];
  const { namespace = "" } = ingress.metadata;
  return followBackend(facts, {
    about: nameOf("ingress", ingress),
    place,
    fields: fieldsAt(field),
    service: { namespace, name, port: port?.name ?? port?.number ?? "" },
    controller: controllerOf(facts, ingress),
  }).filter(({ isWell }) => !isWell);
}

/** The fields of the first backend that names a service. */
export function backendFieldsOf(ingress: Ingress, service: string): BackendUse["fields"] {
  const found = backendsOf(ingress).find(({ backend }) => backend?.service?.name === service);
  return fieldsAt(found?.field ?? "spec.rules");
}

function fieldsAt(backend: string): BackendUse["fields"] {
  return { backend, name: `${backend}.service.name`, port: `${backend}.service.port` };
}

export interface AnnotationAnswers {
  /** Faults that make the ingress refuse all requests. */
  readonly closures: readonly Answer[];
  readonly errors: readonly Answer[];
  readonly notes: readonly Answer[];
  /** Set if all requests are redirected, so that the backends do not matter. */
  readonly redirectUrl?: string | undefined;
}

/**
 * Explains how Sagong's ingress controller handles annotations and backends that it does not
 * support.
 */
export function explainAnnotations(facts: Facts, ingress: Stored<Ingress>): AnnotationAnswers {
  const { nginx, protectedBy, closedBy, invalid, ignored } = findForeignSettings(ingress);
  const usesExpressions = nginx.usesRegex || nginx.rewriteTarget !== undefined;
  const isPlain =
    protectedBy.length + closedBy.length + invalid.length + ignored.length === 0 &&
    !usesExpressions &&
    !nginx.canary &&
    !nginx.redirect;
  if (isPlain || !isServedBySagong(facts, ingress)) return { closures: [], errors: [], notes: [] };
  const { namespace } = ingress.metadata;
  const settings = findForeignSettings(ingress, {
    findSecret: (name) => facts.find(SECRETS, { namespace, name }),
    compile: usesExpressions ? facts.requestPathCompiler() : undefined,
  });
  const about = nameOf("ingress", ingress);
  const explainFault = (
    start: string,
    { key, why }: AnnotationFault,
    help: readonly string[] = [],
  ): Answer =>
    problemAnswer(about, `${start}: its annotation ${key} ${why}`, {
      field: `metadata.annotations[${key}]`,
      help,
    });
  const neighbours =
    nginx.canary && facts.list(INGRESSES, namespace)?.filter((one) => isServedBySagong(facts, one));
  const pairs = neighbours ? pairCanary(ingress, neighbours) : [];
  const closures = (nginx.canary ? [] : settings.closedBy).map((fault) =>
    explainFault("answers all requests with 403", fault, helpToOpen(ingress, fault)),
  );
  const errors = [
    ...settings.invalid.map((fault) => explainFault("ignores a setting", fault)),
    ...pairs.flatMap(({ fault }) => (fault ? explainFault("is an unused canary", fault) : [])),
  ];
  const mains = new Set(pairs.flatMap(({ main }) => (main ? `ingress/${main.metadata.name}` : [])));
  const notes = [
    mains.size > 0 && `is a canary of ${formatList([...mains])}, whose annotations apply`,
    settings.users && `asks for the password of one of ${formatCount(settings.users.size, "user")}`,
    ignored.length > 0 && `has annotations without effect: ${formatList(ignored)}`,
  ];
  return {
    closures,
    errors,
    notes: notes.flatMap((text) => (text ? healthyAnswer(about, text) : [])),
    redirectUrl: nginx.canary ? undefined : nginx.redirect?.url,
  };
}

function helpToOpen(ingress: Stored<Ingress>, { key }: AnnotationFault): readonly string[] {
  const { basicAuth } = findForeignSettings(ingress).nginx;
  if (basicAuth && key.endsWith("/auth-secret")) {
    const source =
      basicAuth.secretType === "auth-file"
        ? "--from-file=auth=HTPASSWD_FILE"
        : "--from-literal=USER=HASH";
    return [
      `kubectl create secret generic ${basicAuth.secretName} -n ${ingress.metadata.namespace} ${source}`,
    ];
  }
  return [
    "use the class of the ingress controller that the annotation was written for",
    `or, if the service is safe without it: kubectl annotate ${withNamespace(nameOf("ingress", ingress), ingress)} ${key}-`,
  ];
}

function isServedBySagong(facts: Facts, ingress: Ingress): boolean {
  return controllerOf(facts, ingress) === CONTROLLER_NAME;
}

/**
 * The controller of the ingress's class. If the user may not list ingress classes, only the default
 * name of Sagong's class is recognized.
 */
export function controllerOf(facts: Facts, { metadata, spec }: Ingress): string | undefined {
  const classes = facts.list(INGRESS_CLASSES);
  const named = spec?.ingressClassName ?? metadata.annotations?.[CLASS_ANNOTATION];
  if (!classes) return named === "sagong" ? CONTROLLER_NAME : undefined;
  const name = named ?? defaultIngressClassOf(classes);
  return classes.find((one) => one.metadata.name === name)?.spec?.controller;
}
