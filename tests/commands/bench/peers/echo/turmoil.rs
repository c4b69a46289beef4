//! The echo in turmoil: UDP, and a tick of 1 ms. Prints how many messages arrived.

mod work;

use std::net::{IpAddr, Ipv4Addr};
use std::time::Duration;

use turmoil::net::UdpSocket;
use work::*;

fn address(node: usize) -> IpAddr {
    Ipv4Addr::new(192, 168, 0, 1 + node as u8).into()
}

async fn serve() -> turmoil::Result {
    let socket = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, PORT)).await?;
    let mut request = [0; 8];
    loop {
        let (_, from) = socket.recv_from(&mut request).await?;
        socket.send_to(&request, from).await?;
    }
}

async fn call(node: usize, client: usize) -> turmoil::Result {
    let socket = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).await?;
    tokio::time::sleep(TIMEOUT).await; // until all nodes listen
    for (number, peer) in (0u64..).zip(peers(node, client)) {
        let (request, mut reply) = (number.to_le_bytes(), [0; 8]);
        socket.send_to(&request, (address(peer), PORT)).await?;
        tokio::time::timeout(TIMEOUT, socket.recv_from(&mut reply)).await??;
        assert_eq!(reply, request);
        count_call();
    }
    Ok(())
}

fn main() -> turmoil::Result {
    let mut sim = turmoil::Builder::new()
        .rng_seed(1)
        .tick_duration(Duration::from_millis(1))
        .min_message_latency(MIN_LATENCY)
        .max_message_latency(MAX_LATENCY)
        .simulation_duration(2 * LENGTH)
        .build();
    for node in 0..NODES {
        sim.host(address(node), move || async move {
            for client in 0..CLIENTS {
                tokio::task::spawn_local(async move { call(node, client).await.unwrap() });
            }
            serve().await
        });
    }
    while sim.elapsed() < LENGTH {
        sim.step()?;
    }
    print_messages();
    Ok(())
}
