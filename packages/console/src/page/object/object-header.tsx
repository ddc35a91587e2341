/** The name and the state of an object, with its actions. */
import type { JSX } from "preact";
import type { ObjectLocation, ObjectView } from "../../protocol/objects.ts";
import type { Health } from "../../protocol/table.ts";
import { type Action, actionsNamed } from "../actions/actions.ts";
import { startAction } from "../actions/start-action.tsx";
import { tableLink } from "../route.ts";
import { Button } from "../ui/button.tsx";
import { kindIcon } from "../ui/kind-icon.ts";
import { Menu } from "../ui/menu.tsx";
import { PageHeader } from "../ui/page-header.tsx";
import { StateBadge } from "../ui/state-mark.tsx";

interface ObjectHeaderProps {
  readonly place: ObjectLocation;
  readonly typeTitle: string;
  /** Undefined until the object is loaded. */
  readonly view?: ObjectView;
  readonly state?: Health | undefined;
}

/** Number of usual actions that have a button, as Edit has. The others are in the menu. */
const BUTTONS = 2;

export function ObjectHeader({ place, typeTitle, view, state }: ObjectHeaderProps): JSX.Element {
  const { type, namespace, name } = place;
  const actions = actionsNamed(view?.actions ?? []);
  const buttons = actions.filter(
    (action, index) => action.name === "edit" || (index < BUTTONS && index < actions.length - 1),
  );
  const start = (action: Action): void =>
    startAction(action, [place], { replicas: view?.replicas });
  const breadcrumbs = [
    { title: typeTitle, href: tableLink(type) },
    ...(namespace === undefined
      ? []
      : [{ title: namespace, href: tableLink(type, { namespace }) }]),
  ];
  return (
    <PageHeader
      title={name}
      icon={kindIcon(type)}
      breadcrumbs={breadcrumbs}
      status={state && <StateBadge state={state} />}
    >
      {buttons.map((action) => (
        <Button key={action.name} icon={action.icon} onClick={() => start(action)}>
          {action.title}
        </Button>
      ))}
      {actions.length > 0 && (
        <Menu
          label="More actions"
          items={actions
            .filter((action) => !buttons.includes(action))
            .map((action) => ({ ...action, onChoose: () => start(action) }))}
        />
      )}
    </PageHeader>
  );
}
