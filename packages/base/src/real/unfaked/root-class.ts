/**
 * Finds the class that directly extends `base`, starting from a subclass or a proxy of it. Fakes of
 * `Date` and `ClientRequest` are one or the other.
 */
export function rootClass<Class extends { prototype: object }>(
  start: Class,
  base: { readonly name: string },
): Class {
  let { prototype } = start;
  // Compares names, because Jest's sandbox has its own `Object`.
  while (Object.getPrototypeOf(prototype).constructor.name !== base.name)
    prototype = Object.getPrototypeOf(prototype);
  return prototype.constructor as unknown as Class; // A fake has the type of its original.
}
