/** Arguments of `sagong image build` for the image of a service, from its `build`. Pure. */
import type { Fields } from "../source/fields.js";

export function buildArguments(image: string, build: Fields): readonly string[] {
  const context = build.text("context") ?? ".";
  const file = build.text("dockerfile");
  const target = build.text("target");
  return [
    "--tag",
    image,
    // Compose searches in the context, and builders in the current folder.
    ...(file === undefined ? [] : ["--file", file.startsWith("/") ? file : `${context}/${file}`]),
    ...(target === undefined ? [] : ["--target", target]),
    ...Object.entries(build.pairs("args")).flatMap(([name, value]) => [
      "--build-arg",
      value === null ? name : `${name}=${value}`,
    ]),
    context,
  ];
}
