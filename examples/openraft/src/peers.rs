//! Raft's messages as HTTP requests.

use crate::{PORT, Raft, Types};
use axum::extract::State;
use axum::routing::post;
use axum::{Json, Router};
use openraft::error::{InstallSnapshotError, NetworkError, RPCError, RaftError, RemoteError, Unreachable};
use openraft::network::RPCOption;
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, InstallSnapshotRequest, InstallSnapshotResponse, VoteRequest,
    VoteResponse,
};
use openraft::{EmptyNode, RaftNetwork, RaftNetworkFactory};
use serde::Serialize;
use serde::de::DeserializeOwned;

pub fn routes(raft: Raft) -> Router {
    Router::new()
        .route("/append", post(async |State(raft): State<Raft>, Json(it)| Json(raft.append_entries(it).await)))
        .route("/vote", post(async |State(raft): State<Raft>, Json(it)| Json(raft.vote(it).await)))
        .route("/snapshot", post(async |State(raft): State<Raft>, Json(it)| Json(raft.install_snapshot(it).await)))
        .with_state(raft)
}

#[derive(Default)]
pub struct Peers(reqwest::Client);

pub struct Peer {
    client: reqwest::Client,
    number: u64,
}

impl RaftNetworkFactory<Types> for Peers {
    type Network = Peer;

    async fn new_client(&mut self, number: u64, _: &EmptyNode) -> Peer {
        Peer { client: self.0.clone(), number }
    }
}

type Answer<T, E = RaftError<u64>> = Result<T, RPCError<u64, EmptyNode, E>>;

impl Peer {
    async fn ask<T: DeserializeOwned, E: std::error::Error + DeserializeOwned>(
        &self,
        path: &str,
        request: &(impl Serialize + Sync),
    ) -> Answer<T, E> {
        let url = format!("http://n{}:{PORT}/{path}", self.number);
        let response = self.client.post(url).json(request).send().await.map_err(|error| Unreachable::new(&error))?;
        let result: Result<T, E> = response.json().await.map_err(|error| NetworkError::new(&error))?;
        Ok(result.map_err(|error| RemoteError::new(self.number, error))?)
    }
}

impl RaftNetwork<Types> for Peer {
    async fn append_entries(
        &mut self,
        it: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Answer<AppendEntriesResponse<u64>> {
        self.ask("append", &it).await
    }

    async fn vote(&mut self, it: VoteRequest<u64>, _: RPCOption) -> Answer<VoteResponse<u64>> {
        self.ask("vote", &it).await
    }

    async fn install_snapshot(
        &mut self,
        it: InstallSnapshotRequest<Types>,
        _: RPCOption,
    ) -> Answer<InstallSnapshotResponse<u64>, RaftError<u64, InstallSnapshotError>> {
        self.ask("snapshot", &it).await
    }
}
