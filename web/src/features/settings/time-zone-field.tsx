import { text } from "@/lib/text/text.ts";
import { deviceTimeZone } from "@/parts/person/local-time.ts";
import { Select } from "@/ui/field.tsx";

interface TimeZoneFieldProps {
    /** An IANA name, or empty for none. */
    value: string;
    error: string | undefined;
    onChange: (zone: string) => void;
}

/** "New York, America": the city comes first, so that typing it finds the option. */
const labelOf = (zone: string): string => zone.replaceAll("_", " ").split("/").reverse().join(", ");

export function TimeZoneField({ value, error, onChange }: TimeZoneFieldProps) {
    const device = deviceTimeZone();
    // Another browser may have saved a name that this one does not list.
    const others = [...new Set([...Intl.supportedValuesOf("timeZone"), "UTC", value])]
        .filter((zone) => zone && zone !== device)
        .map((zone) => ({ zone, label: labelOf(zone) }))
        .sort((one, other) => (one.label < other.label ? -1 : 1));
    return (
        <Select
            name="time_zone"
            label={text("profile.timeZone")}
            hint={text("profile.timeZoneHint")}
            error={error}
            value={value}
            onChange={(event) => onChange(event.currentTarget.value)}
        >
            <option value="">{text("profile.noTimeZone")}</option>
            <option value={device}>{text("profile.deviceTimeZone", { name: labelOf(device) })}</option>
            {others.map(({ zone, label }) => (
                <option key={zone} value={zone}>
                    {label}
                </option>
            ))}
        </Select>
    );
}
