//! etcd, through the service `KV` of its API 3. The numbers of the fields are those of its `rpc.proto`.

use super::command::{Client, Operation, fail, ok};
use super::grpc::{Channel, Message};
use serde_json::{Value, json};
use std::io;

/// An append is a read and a conditional write. It is given up after this many conflicts.
const ATTEMPTS: u32 = 5;

pub struct Etcd {
    pub channel: Channel,
    /// Whether a member may answer a read from its own data.
    pub is_serializable: bool,
}

impl Client for Etcd {
    fn call(&mut self, operation: &Operation) -> io::Result<Value> {
        match operation {
            Operation::Get { key } => self.read(key, self.is_serializable).map(|(value, _)| ok(json!(value))),
            Operation::Put { key, value } => {
                self.request("Put", &put(key, &value.to_string())).map(|_| ok(Value::Null))
            }
            Operation::Delete { key } => {
                self.request("DeleteRange", &Message::default().with_bytes(1, key)).map(|_| ok(Value::Null))
            }
            Operation::Cas { key, expected, value } => {
                let has_value = Message::default().with_number(2, 3).with_bytes(7, expected.to_string());
                self.put_if(has_value, key, &value.to_string()).map(|succeeded| ok(json!(succeeded)))
            }
            Operation::Append { key, value } => self.append(key, *value),
        }
    }
}

fn put(key: &str, value: &str) -> Message {
    Message::default().with_bytes(1, key).with_bytes(2, value)
}

impl Etcd {
    fn request(&mut self, method: &str, request: &Message) -> io::Result<Message> {
        self.channel.call(&format!("/etcdserverpb.KV/{method}"), request)
    }

    /// Returns the value of a key and the revision of its last change. A missing key is empty and has the revision 0.
    fn read(&mut self, key: &str, is_serializable: bool) -> io::Result<(String, u64)> {
        let range = Message::default().with_bytes(1, key).with_number(7, is_serializable.into());
        let (_, found) = self.request("Range", &range)?.field(2);
        Ok((String::from_utf8_lossy(&found.field(5).1.0).into_owned(), found.field(3).0))
    }

    fn put_if(&mut self, condition: Message, key: &str, value: &str) -> io::Result<bool> {
        let success = Message::default().with_bytes(2, put(key, value).0);
        let transaction = Message::default().with_bytes(1, condition.with_bytes(3, key).0).with_bytes(2, success.0);
        Ok(self.request("Txn", &transaction)?.field(2).0 == 1)
    }

    fn append(&mut self, key: &str, value: u64) -> io::Result<Value> {
        for _ in 0..ATTEMPTS {
            // The condition makes a stale read harmless.
            let (old, revision) = self.read(key, true)?;
            let is_unchanged = Message::default().with_number(2, 2).with_number(6, revision);
            if self.put_if(is_unchanged, key, format!("{old} {value}").trim_start())? {
                return Ok(ok(Value::Null));
            }
        }
        Ok(fail("other clients have changed the key"))
    }
}
