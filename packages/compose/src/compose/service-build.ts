/** Converts `image` and `build`. */
import { shellWord } from "@sagong/base";
import type { Fields } from "../source/fields.js";
import type { ComposeContext, NamedService } from "./compose-context.js";

export function imageOf(
  { name, service }: NamedService,
  { project, remarks }: ComposeContext,
): { readonly image: string; readonly buildArguments?: readonly string[] } {
  // Empty if a variable is missing, which was already reported.
  const image = service.text("image") || undefined;
  const isBuilt = service.tree("build") !== undefined;
  service.pass("build");
  if (image === undefined && !isBuilt) {
    remarks.lose(service.path, "has neither image nor build: set an image");
  }
  const own = image ?? `${project.name}-${name}`;
  if (!isBuilt) return { image: own };
  const words = buildArguments(own, service.fields("build"));
  const command = `sagong image build ${words.map(shellWord).join(" ")}`;
  remarks.note(
    service.at("build"),
    `build the image on each node, or push it to a registry: ${command}`,
    { buildArguments: words },
  );
  return { image: own, buildArguments: words };
}

/** Arguments of `sagong image build` for the image of a service, from its `build`. */
function buildArguments(image: string, build: Fields): readonly string[] {
  const context = build.text("context") ?? ".";
  const file = build.text("dockerfile");
  const target = build.text("target");
  return [
    "--tag",
    image,
    // Compose resolves the Dockerfile's path in the build context. Builders resolve it in the
    // current folder.
    ...(file === undefined ? [] : ["--file", file.startsWith("/") ? file : `${context}/${file}`]),
    ...(target === undefined ? [] : ["--target", target]),
    ...Object.entries(build.pairs("args")).flatMap(([name, value]) => [
      "--build-arg",
      value === null ? name : `${name}=${value}`,
    ]),
    context,
  ];
}
