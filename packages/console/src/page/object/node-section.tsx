/** Shows the resource usage on a node, and the effects of draining it. */
import { useSignal } from "@preact/signals";
import type { Outcome } from "@sagong/insight/fork";
import { amountText } from "@sagong/insight/why";
import type { JSX } from "preact";
import type { ResourceAmounts, NodeUsage, PodUsage } from "../../protocol/nodes.js";
import { ErrorNote } from "../error-note.js";
import { HealthMark } from "../health-mark.js";
import { objectLink } from "../route.js";
import { call } from "../session.js";
import { useCall } from "../use-call.js";
import type { SectionProps } from "./explanation.js";
import { OutcomeSummary } from "./outcome-summary.js";

export function NodeSection({ place, version }: SectionProps): JSX.Element {
  const { output, error } = useCall("nodeUse", place, version).value;
  const outcome = useSignal<Outcome | undefined>(undefined);
  const failure = useSignal<unknown>(undefined);
  const isBusy = useSignal(false);
  const ask = async (): Promise<void> => {
    isBusy.value = true;
    try {
      outcome.value = await call("drain", place);
    } catch (reason) {
      failure.value = reason;
    }
    isBusy.value = false;
  };
  return (
    <>
      <section aria-labelledby="drain">
        <h2 id="drain">What if this node is drained?</h2>
        <button type="button" disabled={isBusy.value} onClick={() => void ask()}>
          {isBusy.value ? "Simulating…" : "Simulate it"}
        </button>
        <ErrorNote error={failure.value} />
        {outcome.value && <OutcomeSummary outcome={outcome.value} />}
      </section>
      <section aria-labelledby="use">
        <h2 id="use">CPU and memory</h2>
        <ErrorNote error={error} />
        {output && <Use use={output} />}
      </section>
    </>
  );
}

const MAX_PODS = 50;

function Use({ use }: { readonly use: NodeUsage }): JSX.Element {
  const { allocatable, pods, unknown } = use;
  const requested = sumOf(pods.map((pod) => pod.requested));
  const used = sumOf(pods.flatMap((pod) => pod.used ?? []));
  return (
    <>
      {unknown !== undefined && <p>The present use is unknown: {unknown}</p>}
      <table class="amounts">
        <thead>
          <tr>
            <th scope="col">Pod</th>
            <th scope="col">CPU used</th>
            <th scope="col">CPU requested</th>
            <th scope="col">Memory used</th>
            <th scope="col">Memory requested</th>
          </tr>
        </thead>
        <tbody>
          {pods.slice(0, MAX_PODS).map((pod) => (
            <PodRow key={`${pod.namespace}/${pod.name}`} pod={pod} />
          ))}
        </tbody>
        <tfoot>
          <AmountRow title={`All ${pods.length} pods`} used={used} requested={requested} />
          <AmountRow title="The node has" used={allocatable} requested={undefined} />
        </tfoot>
      </table>
    </>
  );
}

function PodRow({ pod }: { readonly pod: PodUsage }): JSX.Element {
  const { namespace, name, health, used, requested } = pod;
  const title = (
    <>
      <HealthMark health={health} />
      <a href={objectLink("pods", namespace, name)}>{name}</a>
    </>
  );
  return <AmountRow title={title} used={used} requested={requested} />;
}

interface AmountRowProps {
  readonly title: JSX.Element | string;
  readonly used: ResourceAmounts | undefined;
  readonly requested: ResourceAmounts | undefined;
}

function AmountRow({ title, used, requested }: AmountRowProps): JSX.Element {
  return (
    <tr>
      <th scope="row">{title}</th>
      <td>{used && amountText("cpu", used.cpu)}</td>
      <td>{requested && amountText("cpu", requested.cpu)}</td>
      <td>{used && memoryText(used)}</td>
      <td>{requested && memoryText(requested)}</td>
    </tr>
  );
}

/** Rounded up to whole mebibytes. */
function memoryText({ memoryBytes }: ResourceAmounts): string {
  return amountText("memory", Math.ceil(memoryBytes / MEBI) * MEBI);
}

const MEBI = 2 ** 20;

function sumOf(all: readonly ResourceAmounts[]): ResourceAmounts {
  return all.reduce(
    (sum, { cpu, memoryBytes }) => ({
      cpu: sum.cpu + cpu,
      memoryBytes: sum.memoryBytes + memoryBytes,
    }),
    { cpu: 0, memoryBytes: 0 },
  );
}
