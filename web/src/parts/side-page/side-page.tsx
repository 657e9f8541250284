import { ArrowLeft, ChevronLeft } from "lucide-react";
import { type ReactNode, useEffect, useRef } from "react";
import { Link, useLocation } from "wouter";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import css from "./side-page.module.css";

export interface SideItem {
    section: string;
    label: string;
    icon: ReactNode;
}

export interface SideGroup {
    title?: string;
    items: readonly SideItem[];
}

interface SidePageProps {
    title: string;
    /** A picture before the title. */
    picture?: ReactNode;
    /** The page's base URL, to which each section appends its name. On a phone it shows only the list. */
    root: string;
    groups: readonly SideGroup[];
    section: string;
    /** A line below the section's heading. */
    lead?: ReactNode;
    isWide?: boolean;
    /** Content below the list. */
    footer?: ReactNode;
    children: ReactNode;
}

/** A page of its own, with the list of its sections at the side. */
export function SidePage({ title, picture, root, groups, section, lead, isWide, footer, children }: SidePageProps) {
    const [location] = useLocation();
    const heading = useRef<HTMLHeadingElement>(null);
    const label = groups.flatMap((group) => group.items).find((item) => item.section === section)?.label ?? title;

    useEffect(() => {
        document.title = `${label} · ${title} · Hubbub`;
    }, [label, title]);
    useEffect(() => {
        const { activeElement } = document;
        const isLost = !(activeElement instanceof HTMLElement) || !activeElement.offsetParent;
        if (isLost || activeElement === document.body) heading.current?.focus({ preventScroll: true });
    }, [location]);

    return (
        <div className={css.page} data-view={location === root ? "list" : "section"}>
            <nav className={css.side} aria-label={title}>
                <Link href={routes.home} className={css.back}>
                    <ArrowLeft size={16} />
                    {text("page.back")}
                </Link>
                <p className={css.title}>
                    {picture}
                    <span>{title}</span>
                </p>
                <div>
                    {groups.map((group, at) => (
                        <div key={at} className={css.group}>
                            {group.title && <p className={css.groupTitle}>{group.title}</p>}
                            <ul>
                                {group.items.map((item) => (
                                    <li key={item.section}>
                                        <Link
                                            href={`${root}/${item.section}`}
                                            className={css.item}
                                            aria-current={item.section === section ? "page" : undefined}
                                        >
                                            {item.icon}
                                            <span>{item.label}</span>
                                        </Link>
                                    </li>
                                ))}
                            </ul>
                        </div>
                    ))}
                </div>
                {footer && <div className={css.footer}>{footer}</div>}
            </nav>
            <main className={css.content}>
                <div className={css.column} data-wide={isWide || undefined}>
                    <header className={css.header}>
                        <Link href={root} className={css.up} aria-label={title}>
                            <ChevronLeft size={22} />
                        </Link>
                        <h1 ref={heading} tabIndex={-1}>
                            {label}
                        </h1>
                        {lead && <p>{lead}</p>}
                    </header>
                    {children}
                </div>
            </main>
        </div>
    );
}
