import {
    DatabaseBackup,
    FolderInput,
    Gauge,
    HardDrive,
    LayoutGrid,
    ListChecks,
    Server,
    UsersRound,
} from "lucide-react";
import { type ComponentType, type ReactNode, useRef } from "react";
import { useMe } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { timeOf } from "@/lib/format.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { SidePage } from "@/parts/side-page/side-page.tsx";
import { Empty, Failed, Loading } from "@/ui/states.tsx";
import { Accounts } from "./accounts.tsx";
import { Backups } from "./backups.tsx";
import { Import } from "./import.tsx";
import { Jobs } from "./jobs.tsx";
import { NodeList } from "./node-list.tsx";
import css from "./operator.module.css";
import { Overview } from "./overview.tsx";
import { Rooms } from "./rooms.tsx";
import { Storage } from "./storage.tsx";
import { type NodesNow, useNodes } from "./use-nodes.ts";

const SECTIONS = {
    overview: { view: Overview, icon: <Gauge /> },
    nodes: { view: NodeList, icon: <Server /> },
    rooms: { view: Rooms, icon: <LayoutGrid /> },
    accounts: { view: Accounts, icon: <UsersRound /> },
    jobs: { view: Jobs, icon: <ListChecks /> },
    storage: { view: Storage, icon: <HardDrive /> },
    backups: { view: Backups, icon: <DatabaseBackup /> },
    import: { view: Import, icon: <FolderInput /> },
} satisfies Record<string, { view: ComponentType<{ now: NodesNow }>; icon: ReactNode }>;
const NAMES = Object.keys(SECTIONS) as (keyof typeof SECTIONS)[];

/** The operator's pages, for owners of the installation. */
export default function Operator({ section }: { section: string }) {
    const me = useMe();
    if (!me || !("owner" in me)) return <Loading />;
    if (!me.owner) return <Empty title={text("operator.notYours")} />;
    return <Pages section={NAMES.find((name) => name === section) ?? "overview"} />;
}

function Pages({ section }: { section: keyof typeof SECTIONS }) {
    const { now, refusal, reload } = useNodes();
    const View = SECTIONS[section].view;
    const at = now.nodes?.items[0]?.at;
    const lastAt = useRef(at);
    if (at) lastAt.current = at;
    return (
        <SidePage
            title={text("operator.title")}
            root={routes.operator()}
            section={section}
            lead={text(`operator.${section}Lead`)}
            isWide={!["accounts", "backups", "import"].includes(section)}
            groups={[
                {
                    items: NAMES.map((name) => ({
                        section: name,
                        icon: SECTIONS[name].icon,
                        label: text(`operator.${name}`),
                    })),
                },
            ]}
        >
            {refusal && now.nodes && lastAt.current && (
                <p className={css.stale} role="status">
                    {text("operator.stale", { time: timeOf(lastAt.current), why: errorMessage(refusal) })}
                </p>
            )}
            {!now.nodes && (refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />)}
            {now.nodes && <View key={section} now={now} />}
        </SidePage>
    );
}
