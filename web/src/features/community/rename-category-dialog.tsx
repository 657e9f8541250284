import type { CommunityId } from "@hubbub/sdk";
import { text } from "@/lib/text/text.ts";
import { Confirm } from "@/ui/confirm.tsx";
import { Field } from "@/ui/field.tsx";
import { renameCategory } from "./rename-category.ts";

interface RenameCategoryProps {
    community: CommunityId;
    category: string;
    onClose: () => void;
}

export default function RenameCategoryDialog({ community, category, onClose }: RenameCategoryProps) {
    return (
        <Confirm
            title={text("community.renameCategory", { category })}
            action={text("community.rename")}
            run={({ to = "" }) => renameCategory(community, category, to.trim())}
            onClose={onClose}
        >
            <Field
                name="to"
                label={text("community.categoryName")}
                defaultValue={category}
                maxLength={100}
                autoComplete="off"
                required
            />
        </Confirm>
    );
}
