//! How an oracle learns the [salt](crate::node::Context::salt) of its run: the engine adds it to the configuration.

use serde_json::Value;

const KEY: &str = "salt of the run";

/// Adds the salt to a configuration. Without a salt, the configuration stays as it is.
pub fn add_salt(config: &mut Value, salt: u64) {
    if salt != 0
        && let Value::Object(keys) = config
    {
        keys.insert(KEY.to_owned(), salt.into());
    }
}

/// Returns the salt in a configuration, or 0.
pub fn salt_of(config: &Value) -> u64 {
    config[KEY].as_u64().unwrap_or(0)
}
