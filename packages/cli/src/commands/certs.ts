/** `sagong certs`: shows when the cluster's certificates expire, and renews its authorities (kubeadm certs). */
import { dirname, join } from "node:path";
import { humanDuration } from "@sagong/api/meta";
import { realClock } from "@sagong/base/real";
import { formatReport, type Io, styleOf } from "@sagong/base/terminal";
import { listCertificates, renewAuthority } from "@sagong/client/pki";
import { Argument } from "commander";
import { createProgram, parseArguments, runAndReportFailure } from "../command-line.ts";
import { printJson, type ReportFlags, reportFormatOption } from "../report-format.ts";

const ABOUT = `
A running cluster renews all its certificates: a component's certificate a month before it expires, an authority
two years before. A renewed authority keeps its key, so that old and new certificates work together. Running
components use it within twelve hours. If the control plane has several machines, run the command on each.

Examples:
  sagong certs check-expiration
  sagong certs renew
      renew the authorities now, for ten years`;

const ACTIONS = ["check-expiration", "renew"] as const;

export async function certsCommand(args: readonly string[], io: Io): Promise<number> {
  const program = createProgram("sagong certs", io)
    .description("Show when the cluster's certificates expire, or renew its authorities.")
    .addArgument(new Argument("<action>", "what to do").choices(ACTIONS))
    .option("--cert-dir <folder>", "folder with the cluster's certificates", "./.sagong/pki")
    .addOption(reportFormatOption())
    .addHelpText("after", ABOUT);
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const { certDir, output } = program.opts<ReportFlags & { readonly certDir: string }>();
  const [action = ""] = program.args;
  const clock = realClock();
  return runAndReportFailure(`sagong certs ${action}: --cert-dir ${certDir}`, io, () => {
    const listed = listCertificates(certDir);
    if (listed.length === 0)
      throw new Error("it has no certificates, expected the pki folder of a cluster");
    if (action === "renew") {
      const say = (sentence: string): void =>
        (output === "json" ? io.err : io.out)(`${sentence}\n`);
      for (const { name, isAuthority } of listed)
        if (isAuthority) renewAuthority(join(certDir, dirname(name)), { clock, say });
    }
    if (output === "json") {
      const certificates = listCertificates(certDir).map(({ name, isAuthority, endMs }) => ({
        name,
        expires: new Date(endMs).toISOString(),
        authority: isAuthority,
      }));
      return printJson(io, { certificates });
    }
    if (action === "renew") return;
    const rows = listed.map(({ name, isAuthority, endMs }) => {
      const leftMs = endMs - clock.wallMs();
      const left = leftMs > 0 ? humanDuration(leftMs) : styleOf(io).bad("expired");
      return [name, new Date(endMs).toISOString(), left, isAuthority ? "yes" : "no"];
    });
    const head = ["CERTIFICATE", "EXPIRES", "RESIDUAL TIME", "AUTHORITY"];
    io.out(formatReport([head, ...rows], styleOf(io)));
  });
}
