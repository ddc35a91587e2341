/** `sagong alerts`: prints rules for Prometheus. */
import { EXIT_OK, type Io } from "@sagong/base/terminal";
import { RULE_GROUPS } from "@sagong/insight/alerts";
import { Option } from "commander";
import { stringify } from "yaml";
import { createProgram, parseArguments } from "../command-line.ts";
import { printJson } from "../report-format.ts";

const ABOUT = `
The rules use metrics that Sagong's components serve. docs/operate/monitoring.md has the scrape configuration.

Examples:
  sagong alerts > /etc/prometheus/sagong.rules.yml
  sagong alerts --operator | kubectl apply -f -`;

export function alertsCommand(args: readonly string[], io: Io): Promise<number> {
  return Promise.resolve(printRules(args, io));
}

function printRules(args: readonly string[], io: Io): number {
  const program = createProgram("sagong alerts", io)
    .description("Print alerting and recording rules for Prometheus.")
    .option("--operator", "print a PrometheusRule for the Prometheus operator, not a rule file")
    .option("--namespace <name>", "namespace of the PrometheusRule", "monitoring")
    .addOption(
      new Option("-o, --output <format>", "output format")
        .choices(["yaml", "json"])
        .default("yaml"),
    )
    .addHelpText("after", ABOUT);
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const {
    operator = false,
    namespace,
    output,
  } = program.opts<{
    readonly operator?: boolean;
    readonly namespace: string;
    readonly output: "yaml" | "json";
  }>();
  const rules = { groups: RULE_GROUPS };
  const document = operator
    ? {
        apiVersion: "monitoring.coreos.com/v1",
        kind: "PrometheusRule",
        metadata: { name: "sagong", namespace },
        spec: rules,
      }
    : rules;
  if (output === "json") printJson(io, document);
  else io.out(stringify(document, { lineWidth: 0 }));
  return EXIT_OK;
}
