/** Converts `constraints`: `[["hostname", "UNIQUE"], ["rack", "LIKE", "a|b"]]`. */
import { type Fields, unexpectedValueError } from "../source/fields.ts";
import { NodeRules } from "../source/node-rules.ts";
import { isSourceList } from "../source/source-tree.ts";
import type { PodSettings } from "../workload.ts";

/** Fields that Mesos provides for every agent. */
const KNOWN_FIELDS: Readonly<Record<string, string>> = {
  hostname: "kubernetes.io/hostname",
  "@hostname": "kubernetes.io/hostname",
  "@zone": "topology.kubernetes.io/zone",
  "@region": "topology.kubernetes.io/region",
};

export function placementOf(app: Fields, name: string): PodSettings {
  const rules = new NodeRules(name);
  for (const [index, tree] of app.list("constraints").entries()) {
    const path = `${app.at("constraints")}[${index}]`;
    // `hostname:UNIQUE` is the short form of the command line.
    const words = typeof tree === "string" ? tree.split(":") : tree;
    if (!isSourceList(words) || !words.every((word) => typeof word === "string")) {
      throw unexpectedValueError(path, tree, `a list such as ["hostname", "UNIQUE"]`);
    }
    const [field = "", operator = "", value = ""] = words;
    const label = KNOWN_FIELDS[field] ?? field;
    const choices = value.replaceAll(/^\^|\$$|^\((?=[^()]*\)$)|\)$/g, "").split("|");
    const isPlain = value !== "" && choices.every((choice) => /^[\w.-]+$/.test(choice));
    switch (operator.toUpperCase()) {
      case "UNIQUE":
        rules.addAntiAffinity(label);
        break;
      case "GROUP_BY":
        rules.spreadOver(label);
        break;
      case "MAX_PER":
        if (value === "1") rules.addAntiAffinity(label);
        else app.remarks.addWarning(path, "has an equivalent only for 1");
        break;
      case "CLUSTER":
      case "IS":
        if (value === "") app.remarks.addWarning(path, "has no value: use the label of a node");
        else rules.requireEqual(label, value);
        break;
      case "LIKE":
      case "UNLIKE":
        if (!isPlain) app.remarks.addWarning(path, `${value} is a pattern: list the values`);
        else if (operator.toUpperCase() === "UNLIKE") rules.isNot(label, choices);
        else rules.requireOneOf(label, choices);
        break;
      default:
        throw unexpectedValueError(
          path,
          operator,
          "UNIQUE, CLUSTER, GROUP_BY, LIKE, UNLIKE, MAX_PER or IS",
        );
    }
  }
  return rules.pod;
}
