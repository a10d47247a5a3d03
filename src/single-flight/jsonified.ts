/** A value that a trip through JSON leaves as it is. */
type Json = string | number | boolean | null | readonly Json[] | { readonly [key: string]: Json | undefined };

/** JSON leaves these out of an object, and writes `null` for them in an array. */
type Omitted = symbol | ((...args: never[]) => unknown);

/** JSON does not see the contents of these. */
type Opaque = ReadonlyMap<unknown, unknown> | ReadonlySet<unknown> | ArrayBuffer | ArrayBufferView | RegExp;

type JsonifiedItem<Item> = 0 extends 1 & Item ? Item : Item extends Omitted | undefined ? null : Jsonified<Item>;

/** The optional item of a tuple is missing rather than `undefined`, so it does not become `null`. */
type JsonifiedArray<Items extends readonly unknown[]> = {
  [Index in keyof Items]: JsonifiedItem<number extends Items["length"] ? Items[Index] : Required<Items>[Index]>;
};

/** Whether a property is never written, as a method is not. */
type IsOmitted<Value> = 0 extends 1 & Value ? false : [Value] extends [Omitted] ? true : false;

type JsonifiedObject<Value> = {
  [Key in keyof Value as IsOmitted<Value[Key]> extends true ? never : Key]: Jsonified<Value[Key]>;
};

/**
 * The type of a value after `JSON.stringify` and `JSON.parse`, which is what {@link singleFlight} returns without a
 * `decode`. A `Date` becomes a string, a `Map` or `Set` loses its contents, and methods disappear. A type cannot tell a
 * class's getters from its fields, although JSON leaves out the getters.
 */
export type Jsonified<Value> = unknown extends Value
  ? Value
  : Value extends Json
    ? Value
    : Value extends { toJSON(): infer Serialized }
      ? Jsonified<Serialized>
      : Value extends Omitted
        ? undefined
        : Value extends Opaque
          ? object
          : Value extends readonly unknown[]
            ? JsonifiedArray<Value>
            : Value extends object
              ? JsonifiedObject<Value>
              : Value;
