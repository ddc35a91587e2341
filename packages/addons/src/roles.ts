/** The accounts and default roles of the add-ons' controllers. */
import {
  type AddedRoles,
  EVENTS,
  resourceRule,
  serviceAccountSubject,
  userSubject,
} from "@sagong/apiserver";
import { NOTIFY_ROLE } from "./annotations/index.ts";

const ACCOUNTS = [
  "acme-controller",
  "config-restart-controller",
  "start-order-controller",
] as const;

export type AddOnAccount = (typeof ACCOUNTS)[number];

const ACME = [serviceAccountSubject("acme-controller")];

export const ROLES: AddedRoles = {
  accounts: ACCOUNTS,
  cluster: {
    "system:controller:config-restart-controller": {
      to: [serviceAccountSubject("config-restart-controller")],
      rules: [resourceRule("patch", "daemonsets deployments statefulsets", "apps")],
    },
    "system:controller:start-order-controller": {
      to: [serviceAccountSubject("start-order-controller")],
      rules: [resourceRule("patch", "pods")],
    },
    // Notifications need the free space of each node's disk.
    [NOTIFY_ROLE]: {
      to: [userSubject("system:kube-controller-manager")],
      rules: [resourceRule("get", "nodes/proxy")],
    },
    // The controller writes the secrets of certificates in all namespaces.
    "sagong:acme": { to: ACME, rules: [resourceRule("create get update", "secrets"), EVENTS] },
  },
  namespaced: [
    {
      namespace: "kube-system",
      name: "sagong:acme",
      rules: [
        resourceRule("create", "configmaps"),
        resourceRule("get", "configmaps", "core", "acme acme-challenges"),
        resourceRule("update", "configmaps", "core", "acme-challenges"),
      ],
      to: ACME,
    },
    {
      namespace: "kube-system",
      name: "sagong:acme-challenges",
      rules: [resourceRule("get", "configmaps", "core", "acme-challenges")],
      to: [userSubject("system:kube-ingress")],
    },
  ],
};
