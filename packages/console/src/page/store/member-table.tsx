/** Table of the store's members: the leader, the lag of the other members, and alarms. */
import type { JSX } from "preact";
import { Card } from "../ui/card.tsx";
import { Loading } from "../ui/loading.tsx";
import { StateMark } from "../ui/state-mark.tsx";
import { useCall } from "../use-call.ts";
import type { StoreMember } from "../../protocol/store.ts";
import { sizeText } from "./size-text.ts";

export function MemberTable(): JSX.Element {
  const { output, error } = useCall("storeMembers", {});
  return (
    <Card title="Members" isFlush>
      {!output && <Loading error={error} />}
      {output && (
        <table class="store-members">
          <thead>
            <tr>
              <th scope="col">Name</th>
              <th scope="col">Version</th>
              <th scope="col">Database</th>
              <th scope="col">Term</th>
              <th scope="col">Lag</th>
            </tr>
          </thead>
          <tbody>
            {output.map((member) => (
              <MemberRow key={member.id} member={member} />
            ))}
          </tbody>
        </table>
      )}
    </Card>
  );
}

function MemberRow({ member }: { readonly member: StoreMember }): JSX.Element {
  const { id, name, role, status, problems } = member;
  const lag = status?.lag;
  return (
    <>
      <tr title={id}>
        <th scope="row">
          <StateMark state={problems.length > 0 ? "failing" : "healthy"} />
          {name === "" ? `${id} (not started)` : name}{" "}
          <span class={`badge ${role === "leader" ? "accent" : ""}`}>{role}</span>
        </th>
        <td>{status?.version}</td>
        <td title={status && `${sizeText(status.usedBytes)} in use`}>
          {status && sizeText(status.sizeBytes)}
        </td>
        <td>{status?.term}</td>
        <td title="Log entries of the leader that this member lacks">
          {lag === undefined ? "" : lag.toLocaleString("en")}
        </td>
      </tr>
      {problems.map((problem) => (
        <tr key={problem}>
          <td colSpan={5} class="problem">
            {name}: {problem}
          </td>
        </tr>
      ))}
    </>
  );
}
