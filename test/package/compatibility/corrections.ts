/**
 * Changes since the last release that are accepted, each with its reason. Any other change
 * fails the test.
 */

export interface Correction {
  readonly part: "types" | "commands" | "cluster";
  readonly changes: readonly string[];
  readonly why: string;
}

export const CORRECTIONS: readonly Correction[] = [
  {
    part: "commands",
    changes: [
      "sagong store --cors default is gone",
      "sagong store --host-whitelist default is gone",
    ],
    why: "With the default *, any website could read and delete all keys through its visitor's browser.",
  },
  {
    part: "commands",
    changes: ["sagong node --network default is gone", "sagong start --network default is gone"],
    why: "Containers on the machine's network were open to other computers, and ignored network policies.",
  },
  {
    part: "commands",
    changes: [
      "sagong init --backup-every default is gone",
      "sagong join --backup-every default is gone",
    ],
    why: "A new cluster had no backups.",
  },
  {
    part: "commands",
    changes: ["sagong port-forward --address default is gone"],
    why: "A forwarded port was open to all accounts of the machine.",
  },
  {
    part: "commands",
    changes: [
      "sagong apiserver --write-workers is gone",
      "sagong ingress --max-processes is gone",
      ...["ingress", "start"].flatMap((command) =>
        ["", " default", " haproxy", " sagong"].map(
          (fact) => `sagong ${command} --ingress-engine${fact} is gone`,
        ),
      ),
    ],
    why: "These flags had no effect.",
  },
  {
    part: "types",
    changes: ["RpcError.mayHaveHappened is required"],
    why: "Programs make an RpcError with its constructor, which sets this field by default.",
  },
];
