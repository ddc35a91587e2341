import {
  CONFIG_MAPS,
  DEPLOYMENTS,
  type KubeObject,
  NAMESPACES,
  type Resource,
  type User,
} from "@sagong/api";
import { ADMIN_ACCESS } from "@sagong/api/access";
import type {
  NamedRuleWithOperations,
  ParamRef,
  ValidatingAdmissionPolicySpec,
} from "@sagong/api/gen/admissionregistration-v1";
import {
  VALIDATING_ADMISSION_POLICY,
  VALIDATING_ADMISSION_POLICY_BINDING,
} from "@sagong/api/kinds";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, describe, expect, it } from "vitest";
import { createAdmission } from "../create-admission.ts";
import { WarningsAndAnnotations } from "../warnings-and-audit-annotations.ts";
import { SERVER_CONTEXT } from "../write-context.ts";

let opened: MemoryCluster | undefined;
afterEach(() => opened?.close());

const MAPS: NamedRuleWithOperations = {
  operations: ["CREATE", "UPDATE"],
  apiGroups: [""],
  apiVersions: ["v1"],
  resources: ["configmaps"],
};

interface BindingOptions {
  readonly validationActions?: readonly string[];
  readonly paramRef?: ParamRef;
}

async function openCluster() {
  const admission = createAdmission({}, { logger: silentLogger });
  opened = await openMemoryCluster({ clock: realClock(), admission, authorizer: ADMIN_ACCESS });
  const { client, registry } = opened;
  /** Creates an object, and waits until the API server's cache contains it. */
  const createAndWaitForCache = async <T extends KubeObject>(
    resource: Resource<T>,
    object: T,
  ): Promise<void> => {
    const { metadata } = await client.create(resource, object);
    await registry
      .cacheOf(resource as never)
      .waitForVersion(Number(metadata.resourceVersion), 5_000);
  };
  const enforce = async (
    name: string,
    spec: Partial<ValidatingAdmissionPolicySpec>,
    binding: BindingOptions = {},
  ): Promise<void> => {
    const whole = { matchConstraints: { resourceRules: [MAPS] }, ...spec };
    await createAndWaitForCache(VALIDATING_ADMISSION_POLICY, { metadata: { name }, spec: whole });
    const bound = { policyName: name, validationActions: ["Deny"], ...binding };
    await createAndWaitForCache(VALIDATING_ADMISSION_POLICY_BINDING, {
      metadata: { name },
      spec: bound,
    });
  };
  const create = async (
    name: string,
    data: Record<string, string> = {},
    { user = SERVER_CONTEXT.user }: { readonly user?: User } = {},
  ): Promise<WarningsAndAnnotations> => {
    const notes = new WarningsAndAnnotations();
    const kind = registry.catalogue.find(CONFIG_MAPS);
    if (!kind || !("storage" in kind)) throw new Error("there are no config maps");
    const object = { metadata: { namespace: "default", name }, data };
    await registry.create(kind, object as KubeObject, { ...SERVER_CONTEXT, user, notes });
    return notes;
  };
  return { client, enforce, create };
}

describe("a ValidatingAdmissionPolicy", () => {
  it("rejects a violating object with its own message", async () => {
    const { enforce, create } = await openCluster();
    await enforce("small", {
      variables: [{ name: "count", expression: "size(object.data)" }],
      validations: [
        {
          expression: "variables.count <= 1",
          messageExpression: "'has ' + string(variables.count) + ' entries'",
        },
      ],
    });
    await create("a", { a: "1" });
    await expect(create("b", { a: "1", b: "2" })).rejects.toMatchObject({
      code: 422,
      reason: "Invalid",
      message:
        "configmaps \"b\" is forbidden: ValidatingAdmissionPolicy 'small' with binding 'small' denied request: has 2 entries",
    });
  });

  it("can warn and audit instead of denying", async () => {
    const { enforce, create } = await openCluster();
    await enforce(
      "loud",
      {
        validations: [{ expression: "false", reason: "Forbidden" }],
        auditAnnotations: [{ key: "who", valueExpression: "request.userInfo.username" }],
      },
      { validationActions: ["Warn", "Audit"] },
    );
    const notes = await create("a");
    expect(notes.warnings).toEqual([
      "Validation failed for ValidatingAdmissionPolicy 'loud' with binding 'loud': failed expression: false",
    ]);
    expect(notes.annotations.get("loud/who")).toBe("system:apiserver");
    expect(
      notes.annotations.get("validation.policy.admission.k8s.io/validation_failure"),
    ).toContain('"expressionIndex":0');
  });

  it("takes its parameters from an object that the binding names", async () => {
    const { enforce, create } = await openCluster();
    await create("limits", { most: "1" });
    const spec = {
      paramKind: { apiVersion: "v1", kind: "ConfigMap" },
      validations: [{ expression: "size(object.data) <= int(params.data.most)" }],
    };
    const paramRef = { namespace: "default", parameterNotFoundAction: "Deny" };
    await enforce("limited", spec, { paramRef: { ...paramRef, name: "limits" } });
    await create("a", { a: "1" });
    await expect(create("b", { a: "1", b: "2" })).rejects.toThrow("failed expression: size(");
    await enforce("lost", spec, { paramRef: { ...paramRef, name: "none" } });
    await expect(create("c", { a: "1" })).rejects.toThrow(
      "failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction",
    );
  });

  it("can use the namespace object and the authorizer", async () => {
    const { enforce, create, client } = await openCluster();
    await enforce("by-right", {
      validations: [
        { expression: "namespaceObject.metadata.name == 'default'" },
        {
          expression: "authorizer.group('apps').resource('deployments').check('delete').allowed()",
          message: "only for who may delete deployments",
        },
      ],
    });
    await create("a");
    const user = { name: "eve", groups: [] };
    await expect(create("b", {}, { user })).rejects.toThrow("only for who may delete deployments");
    await client.create(NAMESPACES, { metadata: { name: "other" } });
    await expect(
      client.create(CONFIG_MAPS, { metadata: { namespace: "other", name: "a" } }),
    ).rejects.toThrow("failed expression: namespaceObject.metadata.name");
  });

  it("rejects the request if evaluation fails, unless its failure policy is Ignore", async () => {
    const { enforce, create, client } = await openCluster();
    const validations = [{ expression: "object.spec.replicas > 1" }];
    await enforce("ignored", { validations, failurePolicy: "Ignore" });
    await create("a");
    await enforce("strict", { validations });
    await expect(create("b")).rejects.toThrow(
      "denied request: expression 'object.spec.replicas > 1' resulted in error: no such key: spec",
    );
    await client.delete(VALIDATING_ADMISSION_POLICY, { name: "strict" });
  });

  it("is stopped if it would run forever", async () => {
    const { enforce, create } = await openCluster();
    const digits = "[1,2,3,4,5,6,7,8,9,10]";
    const expression = ["a", "b", "c", "d", "e", "f", "g", "h"].reduceRight(
      (body, name) => `${digits}.all(${name}, ${body})`,
      "true",
    );
    await enforce("slow", { validations: [{ expression }] });
    await expect(create("a")).rejects.toThrow("cost limit exceeded");
  });

  it("fails if a variable refers to itself", async () => {
    const { enforce, create } = await openCluster();
    const variables = [{ name: "a", expression: "dyn(variables).a" }];
    await enforce("cycle", { variables, validations: [{ expression: "variables.a == 1" }] });
    await expect(create("a")).rejects.toThrow('variable "a" refers to itself');
  });

  it("is rejected if it does not compile", async () => {
    const { enforce } = await openCluster();
    await expect(enforce("odd", { validations: [{ expression: "object.x ==" }] })).rejects.toThrow(
      /spec\.validations\[0\]\.expression: Invalid value: "object\.x ==": compilation failed: ERROR: <input>:1:12/,
    );
    await expect(enforce("text", { validations: [{ expression: "'a'" }] })).rejects.toThrow(
      "must evaluate to bool",
    );
  });

  it("sees the object converted to the version that its rules name", async () => {
    const { enforce, client } = await openCluster();
    const rule = {
      ...MAPS,
      apiGroups: ["apps"],
      resources: ["deployments"],
      operations: ["CREATE"],
    };
    await enforce("replicas", {
      matchConstraints: { resourceRules: [rule] },
      validations: [{ expression: "object.spec.replicas <= 5" }],
    });
    const labels = { app: "web" };
    const template = { metadata: { labels }, spec: { containers: [{ name: "a", image: "a" }] } };
    const spec = { selector: { matchLabels: labels }, template, replicas: 6 };
    await expect(
      client.create(DEPLOYMENTS, { metadata: { namespace: "default", name: "web" }, spec }),
    ).rejects.toThrow('deployments.apps "web" is forbidden: ValidatingAdmissionPolicy');
  });
});
