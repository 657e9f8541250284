export { SourceRoom } from "@/lib/client.ts";
