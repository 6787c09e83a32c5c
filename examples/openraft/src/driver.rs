//! The driver. The service already answers in the form that splitbrain needs.

use crate::{Failure, PORT};
use serde_json::{Value, json};

pub async fn run() -> Result<(), Failure> {
    let (client, url) = (reqwest::Client::new(), format!("http://127.0.0.1:{PORT}/operation"));
    for line in std::io::stdin().lines() {
        let operation: Value = serde_json::from_str(&line?)?;
        let answer = async { client.post(&url).json(&operation).send().await?.json::<Value>().await }.await;
        println!("{}", answer.unwrap_or_else(|error| json!({ "type": "unknown", "error": error.to_string() })));
    }
    Ok(())
}
