/** Shows how much of a node its pods request, and what each of them uses. */
import { formatCount } from "@sagong/base";
import type { JSX } from "preact";
import type { ObjectLocation } from "../../protocol/objects.ts";
import { usageText } from "../../charts/chart-scale.ts";
import type { NodeUsage, PodUsage, ResourceAmounts } from "../../protocol/nodes.ts";
import { objectLink } from "../route.ts";
import { Card } from "../ui/card.tsx";
import { Gauge } from "../ui/gauge.tsx";
import { Loading } from "../ui/loading.tsx";
import { StateMark } from "../ui/state-mark.tsx";
import { useCall } from "../use-call.ts";

const MAX_PODS = 50;

export function NodeSection({ place }: { readonly place: ObjectLocation }): JSX.Element {
  const { output, error } = useCall("nodeUse", place);
  return (
    <Card title="Pods on this node" class="node-use" isFlush>
      {output ? <NodeAmounts use={output} /> : <Loading error={error} />}
    </Card>
  );
}

function NodeAmounts({ use }: { readonly use: NodeUsage }): JSX.Element {
  const { allocatable, pods, unknown } = use;
  const requested = sumOf(pods.map((pod) => pod.requested));
  const used = unknown === undefined ? sumOf(pods.flatMap((pod) => pod.used ?? [])) : undefined;
  return (
    <>
      <div class="node-gauges">
        <Gauge
          label="CPU requested"
          used={requested.cpu}
          total={allocatable.cpu}
          detail={`${cpuText(requested)} of ${cpuText(allocatable)}`}
        />
        <Gauge
          label="Memory requested"
          used={requested.memoryBytes}
          total={allocatable.memoryBytes}
          detail={`${memoryText(requested)} of ${memoryText(allocatable)}`}
        />
      </div>
      {unknown !== undefined && <p class="chart-note">The present use is unknown: {unknown}</p>}
      {pods.length > MAX_PODS && <p class="chart-note">The {MAX_PODS} largest pods are listed.</p>}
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
          <AmountRow title={formatCount(pods.length, "pod")} used={used} requested={requested} />
        </tfoot>
      </table>
    </>
  );
}

function PodRow({ pod }: { readonly pod: PodUsage }): JSX.Element {
  const { namespace, name, health, used, requested } = pod;
  const title = (
    <span class="amounts-pod">
      <StateMark state={health} />
      <a href={objectLink("pods", namespace, name)}>{name}</a>
      <span class="dim">{namespace}</span>
    </span>
  );
  return <AmountRow title={title} used={used} requested={requested} />;
}

interface AmountRowProps {
  readonly title: JSX.Element | string;
  readonly used: ResourceAmounts | undefined;
  readonly requested: ResourceAmounts;
}

function AmountRow({ title, used, requested }: AmountRowProps): JSX.Element {
  return (
    <tr>
      <th scope="row">{title}</th>
      <td>{used ? cpuText(used) : "–"}</td>
      <td class="dim">{cpuText(requested)}</td>
      <td>{used ? memoryText(used) : "–"}</td>
      <td class="dim">{memoryText(requested)}</td>
    </tr>
  );
}

function cpuText({ cpu }: ResourceAmounts): string {
  return usageText("cpu", cpu);
}

function memoryText({ memoryBytes }: ResourceAmounts): string {
  return usageText("memory", memoryBytes);
}

function sumOf(all: readonly ResourceAmounts[]): ResourceAmounts {
  return all.reduce(
    (sum, { cpu, memoryBytes }) => ({
      cpu: sum.cpu + cpu,
      memoryBytes: sum.memoryBytes + memoryBytes,
    }),
    { cpu: 0, memoryBytes: 0 },
  );
}
