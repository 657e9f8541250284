import type { RecoveryCodes, TotpEnrollment } from "@hubbub/sdk";
import { confirmTotp } from "@hubbub/sdk";
import { encode } from "uqr";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { Button } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { CopyField } from "@/ui/copy-field.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { Field } from "@/ui/field.tsx";
import css from "./settings.module.css";

function QrCode({ value }: { value: string }) {
    const { data, size } = encode(value, { border: 3 });
    const path = data.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : ""))).join("");
    return (
        <svg
            className={css.qr}
            viewBox={`0 0 ${size} ${size}`}
            role="img"
            aria-label={text("factors.qr")}
            shapeRendering="crispEdges"
        >
            <path d={path} />
        </svg>
    );
}

interface AppDialogProps {
    enrollment: TotpEnrollment;
    onAdded: (codes: RecoveryCodes) => void;
    onClose: () => void;
}

export function AppDialog({ enrollment, onAdded, onClose }: AppDialogProps) {
    return (
        <Confirm
            title={text("factors.app")}
            action={text("factors.turnOn")}
            run={({ code = "" }) => confirmTotp(client.api, code).then(onAdded)}
            onClose={onClose}
        >
            {(errors) => (
                <>
                    <p>{text("factors.scan")}</p>
                    <QrCode value={enrollment.uri} />
                    <CopyField label={text("factors.key")} value={enrollment.secret} />
                    <Field
                        name="code"
                        label={text("factors.code")}
                        error={errors.code}
                        inputMode="numeric"
                        autoComplete="one-time-code"
                        required
                    />
                </>
            )}
        </Confirm>
    );
}

export function CodesDialog({ codes, onClose }: { codes: string[]; onClose: () => void }) {
    const file = `data:text/plain,${encodeURIComponent(`${location.host}\n${codes.join("\n")}\n`)}`;
    return (
        <Dialog
            title={text("factors.recovery")}
            onClose={onClose}
            actions={
                <Button kind="primary" onClick={onClose}>
                    {text("factors.kept")}
                </Button>
            }
        >
            <p>{text("factors.keep")}</p>
            <ul className={css.codes}>
                {codes.map((code) => (
                    <li key={code}>{code}</li>
                ))}
            </ul>
            <a href={file} download="hubbub-recovery-codes.txt">
                {text("claims.download")}
            </a>
        </Dialog>
    );
}
