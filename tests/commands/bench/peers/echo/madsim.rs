//! The echo in madsim: datagrams between endpoints. Prints how many messages arrived.

mod work;

use std::io;
use std::net::{IpAddr, Ipv4Addr};

use madsim::net::Endpoint;
use madsim::runtime::Runtime;
use work::*;

const TAG: u64 = 0;

fn address(node: usize) -> IpAddr {
    Ipv4Addr::new(10, 0, 0, 1 + node as u8).into()
}

/// A send blocks its task for 1 ms of virtual time, so a single task could not keep up.
async fn listen(node: usize) -> io::Result<()> {
    let endpoint = Endpoint::bind((address(node), PORT)).await?;
    for _ in 0..2 * CLIENTS {
        let endpoint = endpoint.clone();
        madsim::task::spawn(async move { serve(endpoint).await.unwrap() });
    }
    Ok(())
}

async fn serve(endpoint: Endpoint) -> io::Result<()> {
    let mut request = [0; 8];
    loop {
        let (_, from) = endpoint.recv_from(TAG, &mut request).await?;
        endpoint.send_to(from, TAG, &request).await?;
    }
}

async fn call(node: usize, client: usize) -> io::Result<()> {
    let endpoint = Endpoint::bind((address(node), 0)).await?;
    madsim::time::sleep(TIMEOUT).await; // until all nodes listen
    for (number, peer) in (0u64..).zip(peers(node, client)) {
        let (request, mut reply) = (number.to_le_bytes(), [0; 8]);
        let server = (address(peer), PORT);
        endpoint.send_to(server, TAG, &request).await?;
        madsim::time::timeout(TIMEOUT, endpoint.recv_from(TAG, &mut reply)).await??;
        assert_eq!(reply, request);
        count_call();
    }
    Ok(())
}

fn main() {
    let mut config = madsim::Config::default();
    config.net.send_latency = MIN_LATENCY..MAX_LATENCY;
    let runtime = Runtime::with_seed_and_config(1, config);
    for node in 0..NODES {
        let host = runtime.create_node().ip(address(node)).build();
        host.spawn(async move { listen(node).await.unwrap() });
        for client in 0..CLIENTS {
            host.spawn(async move { call(node, client).await.unwrap() });
        }
    }
    runtime.block_on(async { madsim::time::sleep(LENGTH).await });
    print_messages();
}
