// Replaces the types of Node in the pure and the browser check, also where a library asks for them.
export {};
