//! Rehearses a move on a node of its own, through the commands and routes that people would use.

use std::{
    collections::{BTreeMap, HashMap, HashSet},
    fs,
    io::{BufRead as _, BufReader},
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context as _, Result, bail, ensure};
use hubbub_client::rest::Rest;
use hubbub_protocol::{
    ids::{CommunityId, UserId},
    rest::{ClaimLink, Community, Page, SearchQuestion, SignedIn},
};
use serde_json::{Value, json};

use crate::{
    output,
    site::{PASSWORD, Site},
};

const CLAIMS: usize = 50;
const COMMUNITY: &str = "Moved";

/// A folder that `hubbub export` has written.
struct Export {
    folder: PathBuf,
    /// The hash of the archive and of each file, by path.
    hashes: BTreeMap<String, String>,
}

/// What the drill looks for afterwards.
#[derive(Default)]
struct Contents {
    messages: u64,
    /// For each person, the words of a message of theirs in an open room.
    words: HashMap<String, String>,
}

impl Export {
    async fn of(site: &Site, community: &str, name: &str) -> Result<Self> {
        let folder = site.folder.path().join(name);
        site.run(&["export", "--community", community, "--conversations", "-o", &folder.to_string_lossy()]).await?;
        let manifest: Value = serde_json::from_slice(&fs::read(folder.join("manifest.json"))?)?;
        ensure!(folder.join("index.html").is_file(), "the export has no pages");
        let entries = manifest["files"].as_array().context("the manifest lists no files")?.iter();
        let entries = entries
            .filter_map(|entry| Some((entry["path"].as_str()?.to_owned(), entry["sha256"].as_str()?.to_owned())));
        Ok(Self {
            folder,
            hashes: entries.filter(|(path, _)| path == "archive.jsonl" || path.starts_with("files/")).collect(),
        })
    }

    fn lines(&self) -> Result<impl Iterator<Item = String>> {
        Ok(BufReader::new(fs::File::open(self.folder.join("archive.jsonl"))?).lines().map_while(Result::ok))
    }

    fn contents(&self) -> Result<Contents> {
        let (mut contents, mut private) = (Contents::default(), HashSet::new());
        for line in self.lines()? {
            let line: Value = serde_json::from_str(&line)?;
            let text = |field: &str| line[field].as_str().unwrap_or_default().to_owned();
            private.extend((line["private"] == true).then(|| text("room")));
            contents.messages += u64::from(line["id"].is_string());
            let is_word = |word: &&str| word.len() > 4 && word.bytes().all(|byte| byte.is_ascii_lowercase());
            let word = text("text").split(' ').find(is_word).map(str::to_owned);
            if let Some(word) = word.filter(|_| line["kind"].is_null() && !private.contains(&text("room"))) {
                contents.words.entry(text("user")).or_insert(word);
            }
        }
        Ok(contents)
    }

    /// How `other` differs, if it does.
    fn difference(&self, other: &Self) -> Result<Option<String>> {
        let line = self.lines()?.zip(other.lines()?).find(|(one, other)| one != other);
        let line = line
            .map_or_else(|| "its files or its length".to_owned(), |(one, other)| format!("{one} became {other}"));
        Ok((self.hashes != other.hashes).then_some(line))
    }
}

fn say(line: &str) -> Result<()> {
    output::say(&format!("{line}\n"))
}

async fn import(site: &Site, file: &Path, community: &str) -> Result<Value> {
    Ok(serde_json::from_slice(
        &site.run(&["import", &file.to_string_lossy(), "--community", community, "--json"]).await?,
    )?)
}

/// Whether a search finds the word in a message of the searcher's own, once the index has caught up.
async fn finds_own(member: &Rest, user: UserId, word: &str) -> Result<bool> {
    let question = SearchQuestion { q: Some(format!("from:me {word}")), ..SearchQuestion::default() };
    for _ in 0..6_000 {
        let answer = member.search(&question).await?;
        if answer.complete || !answer.items.is_empty() {
            return Ok(answer.items.first().is_some_and(|hit| hit.by == user));
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    bail!("the search index has not caught up in ten minutes")
}

/// Claims imported people through their links, authors first. Returns them, and how many were searched for.
async fn claim(site: &Site, contents: &Contents, lost: &mut Vec<String>) -> Result<(Vec<UserId>, usize)> {
    let mut links: Vec<ClaimLink> =
        serde_json::from_slice(&site.run(&["people", "links", "--community", COMMUNITY, "--json"]).await?)?;
    links.sort_by_key(|link| !contents.words.contains_key(&link.person.name));
    let (mut claimed, mut searched) = (Vec::new(), 0);
    for (number, ClaimLink { person, path, .. }) in links.into_iter().take(CLAIMS).enumerate() {
        let register = json!({"token": path.trim_start_matches("/claim#"), "name": format!("member{number}"), "password": PASSWORD});
        let signed: SignedIn = site.owner.post("/v1/claims/register", &register).await?;
        claimed.push(person.user.id);
        let Some(word) = contents.words.get(&person.name) else { continue };
        searched += 1;
        if !finds_own(&site.owner.with_token(&signed.access_token), signed.user.id, word).await? {
            lost.push(format!("{} does not find their own message with `{word}`", person.name));
        }
    }
    Ok((claimed, searched))
}

/// Publishes the largest open room, and returns its name and whether its page has messages.
async fn publish(site: &Site, community: CommunityId) -> Result<Option<(String, bool)>> {
    let rooms = site
        .owner
        .rooms(community)
        .await?
        .into_iter()
        .filter(|room| !room.private && !room.archived && room.head.0 > 0);
    let Some(room) = rooms.max_by_key(|room| room.head) else { return Ok(None) };
    let _: Value = site.owner.patch(&format!("/v1/communities/{community}"), &json!({"public": true})).await?;
    let _: Value = site.owner.patch(&format!("/v1/rooms/{}", room.id), &json!({"published": true})).await?;
    let page = reqwest::get(format!("{}/c/{community}/{}", site.owner.base(), room.id))
        .await?
        .error_for_status()?
        .text()
        .await?;
    Ok(Some((room.name, page.contains("<article"))))
}

/// Runs the drill and prints its report; fails if anything was lost.
pub(crate) async fn rehearse(binary: &Path, file: &Path) -> Result<()> {
    let (site, mut lost) = (Site::start(binary).await?, Vec::new());
    let imported = import(&site, file, COMMUNITY).await?;
    let (preview, count) = (&imported["preview"], |value: &Value| value.as_u64().unwrap_or_default());
    say(&format!(
        "import     {}: {} messages by {} people, {} files",
        preview["format"].as_str().unwrap_or_default(),
        imported["messages"],
        preview["people"],
        preview["files"]
    ))?;
    for left_out in [&preview["left_out"], &imported["left_out"]].into_iter().filter_map(Value::as_array).flatten()
    {
        say(&format!(
            "           left out, as the import says: {} × {}",
            left_out["count"],
            left_out["why"].as_str().unwrap_or_default()
        ))?;
    }
    let first = Export::of(&site, COMMUNITY, "first").await?;
    let contents = first.contents()?;
    // Overlapping files hold some messages twice.
    let taken = ["messages", "skipped", "changed"].iter().map(|field| count(&imported[field])).sum::<u64>();
    if contents.messages != count(&imported["messages"]) || taken < count(&preview["messages"]) {
        lost.push(format!(
            "the export has {} messages, and {} have arrived",
            preview["messages"], contents.messages
        ));
    }
    let again = import(&site, file, COMMUNITY).await?;
    say(&format!("again      {} new messages", again["messages"]))?;
    lost.extend((again["messages"] != 0).then(|| "a second import has stored messages twice".to_owned()));

    let (claimed, searched) = claim(&site, &contents, &mut lost).await?;
    say(&format!("claims     {}; {searched} of these people searched for a message of their own", claimed.len()))?;
    let communities: Page<Community> = site.owner.get("/v1/communities").await?;
    let community = communities.items.first().context("there is no community")?.id;
    let published = publish(&site, community).await?;
    say(&format!("published  {}", published.as_ref().map_or("no room is open", |(name, _)| name)))?;
    lost.extend(
        published
            .filter(|(_, has_messages)| !has_messages)
            .map(|(name, _)| format!("the page of {name} has no messages")),
    );

    let claimed_export = Export::of(&site, COMMUNITY, "claimed").await?;
    import(&site, &claimed_export.folder, "Moved again").await?;
    let difference = claimed_export.difference(&Export::of(&site, "Moved again", "second").await?)?;
    say(&format!(
        "export     {} files and an archive; imported and exported again",
        claimed_export.hashes.len() - 1
    ))?;
    lost.extend(difference.map(|what| format!("the second export differs: {what}")));
    for person in claimed {
        site.owner.delete(&format!("/v1/communities/{community}/people/{person}/claim")).await?;
    }
    let difference = first.difference(&Export::of(&site, COMMUNITY, "undone").await?)?;
    lost.extend(difference.map(|what| format!("undoing the claims has left a difference: {what}")));
    site.server.stop().await?;
    say(&format!(
        "lost       {}",
        if lost.is_empty() { "nothing".to_owned() } else { lost.join("\n           ") }
    ))?;
    ensure!(lost.is_empty(), "something was lost");
    Ok(())
}
