export type OmitNull<T> = { [K in keyof T]?: NonNullable<T[K]> };

/** The fields that have a value, for request bodies whose optional fields are left out instead of being null. */
export const omitNull = <T extends object>(fields: T): OmitNull<T> =>
    Object.fromEntries(
        Object.entries(fields).filter(([, value]) => value !== null && value !== undefined),
    ) as OmitNull<T>;
