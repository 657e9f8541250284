import { Link } from "wouter";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import css from "./gate.module.css";
import { Gate } from "./gate.tsx";

/** A page that only says something, and leads on to the start. */
export function Notice({ title, lead, href = routes.home }: { title: string; lead: string; href?: string }) {
    return (
        <Gate title={title} lead={lead}>
            <div className={css.form}>
                <Link href={href} className={css.button}>
                    {text("invite.home")}
                </Link>
            </div>
        </Gate>
    );
}
