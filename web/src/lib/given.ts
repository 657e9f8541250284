export type Given<T> = { [K in keyof T]?: NonNullable<T[K]> };

/** The fields that have a value, for request bodies whose optional fields are left out instead of being null. */
export const given = <T extends object>(fields: T): Given<T> =>
    Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== null && value !== undefined)) as Given<T>;
