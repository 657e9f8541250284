//! Accepted answers, on the page and in its structured data.

use super::{reading::between, *};

fn data_of(page: &str) -> Value {
    let data = between(page, "<script type=\"application/ld+json\">", "</script>").pop();
    data.map_or(Value::Null, |data| serde_json::from_str(data).expect("JSON"))
}

#[tokio::test]
async fn accepted_answer_from_later_page_follows_question() {
    let sea = Sea::new().await;
    let thread =
        sea.thread(sea.say(&sea.ada, &sea.room, "When is **high** water?").await, &json!({"title": "Tides"})).await;
    for _ in 0..4 {
        sea.say(&sea.ada, &thread, &"long ".repeat(700)).await;
    }
    let seq = sea.say(&sea.ada, &thread, "At noon").await;
    let page = sea.below(&thread).await;
    assert!(!page.contains("At noon") && data_of(&page).is_null(), "{page}");

    sea.done("PATCH", &format!("/v1/rooms/{thread}"), json!({"answer": seq})).await;
    let page = sea.below(&thread).await;
    assert_eq!(between(&page, "<div class='text'><p>", "</p>")[1..3], ["At noon", "a reply"]);
    let (data, url) = (data_of(&page), between(&page, "rel='canonical' href='", "'")[0]);
    let question = &data["mainEntity"];
    assert_eq!(json!([data["@context"], data["@type"]]), json!(["https://schema.org", "QAPage"]));
    let fields = ["@type", "name", "text", "answerCount", "url"].map(|field| &question[field]);
    assert_eq!(json!(fields), json!(["Question", "Tides", "When is high water?", 6, url]));
    let answer = json!({
        "@type": "Answer", "text": "At noon", "url": format!("{url}/{seq}"),
        "author": {"@type": "Person", "name": "ada"}, "datePublished": "2027-01-15T08:00:00.000Z",
    });
    assert_eq!(
        (&question["acceptedAnswer"], &question["suggestedAnswer"][0]["text"]),
        (&answer, &json!("a reply"))
    );
    assert!(data_of(&sea.below(&format!("{thread}?after=1")).await).is_null());

    sea.done("PATCH", &format!("/v1/rooms/{thread}/messages/{seq}"), json!({"text": "At one"})).await;
    assert_eq!(data_of(&sea.below(&thread).await)["mainEntity"]["acceptedAnswer"]["text"], "At one");
    sea.delete(&thread, seq).await;
    let page = sea.below(&thread).await;
    assert!(!page.contains("At one") && !page.contains("Accepted answer"), "{page}");
}

#[tokio::test]
async fn structured_data_has_no_markup_no_spoiler_and_no_hidden_name() {
    let sea = Sea::new().await;
    let title = "</script><!--<b>";
    let thread = sea.thread(sea.say(&sea.ada, &sea.room, "Who?").await, &json!({"title": title})).await;
    let seq = sea.say(&sea.ada, &thread, "It was ||the butler||").await;
    sea.done("PATCH", &format!("/v1/rooms/{thread}"), json!({"answer": seq})).await;
    sea.done("PATCH", "/v1/users/@me", json!({"unnamed_on_web": true})).await;
    let page = sea.below(&thread).await;
    let question = &data_of(&page)["mainEntity"];
    assert_eq!((&question["name"], &question["author"]["name"]), (&json!(title), &json!("a member")));
    assert!(!page.contains("<!--") && !question.to_string().contains("butler"), "{page}");
}
