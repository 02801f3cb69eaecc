//! A private network whose servers can be cut off from each other. It has no stable API.
//!
//! Each server has a network namespace, with a veth pair to a bridge in the namespace of the clients. Nothing leads to the host's
//! network. Only descriptors and processes hold these namespaces, so they vanish with the run, however it ends.
//!
//! Every server has a permanent neighbour entry for each other one. To cut a link, the sender's entry gets a hardware address that
//! nobody has. Its packets then vanish without an error, in that direction only, and no firewall or queueing module is needed.

#![cfg(target_os = "linux")]

mod namespace;

use namespace::Namespace;
use std::collections::BTreeSet;
use std::io;
use std::net::{Ipv4Addr, SocketAddr, TcpStream};
use std::os::fd::OwnedFd;
use std::process::Command;
use std::sync::{Mutex, PoisonError};

const NOBODY: &str = "02:00:00:00:ff:ff";

/// The namespaces of one run.
#[derive(Debug)]
pub struct Network {
    clients: Namespace,
    servers: Vec<(Namespace, Ipv4Addr)>,
    /// The links that are cut, from a server to a server.
    cuts: Mutex<BTreeSet<(usize, usize)>>,
    /// Unconnected sockets of the clients' namespace.
    sockets: Mutex<Vec<OwnedFd>>,
}

impl Network {
    /// Creates a network with these addresses, which differ in their last byte alone.
    ///
    /// # Errors
    /// If this process may create no namespaces, or `ip` is missing or fails.
    pub fn create(clients: Ipv4Addr, servers: &[Ipv4Addr]) -> io::Result<Self> {
        // In a user namespace, root could not start a server as another user.
        let with = |namespace| Self::around(namespace, clients, servers);
        Namespace::privileged().and_then(with).or_else(|_| Namespace::unprivileged().and_then(with))
    }

    fn around(clients: Namespace, own: Ipv4Addr, addresses: &[Ipv4Addr]) -> io::Result<Self> {
        clients.configure(&format!(
            "link set lo up\nlink add hub address {} type bridge\naddress add {own}/24 dev hub\nlink set hub up\n",
            hardware_address(own)
        ))?;

        let mut servers = Vec::new();
        for (index, &address) in addresses.iter().enumerate() {
            let server = clients.sibling()?;
            server.configure_with(
                &format!(
                    "link set lo up\nlink add eth0 address {} type veth peer name port{index} netns {}\n\
                     address add {address}/24 dev eth0\nlink set eth0 up\n",
                    hardware_address(address),
                    clients.path()
                ),
                &clients,
            )?;
            clients.configure(&format!("link set port{index} master hub up\n"))?;

            let others = addresses.iter().filter(|&&other| other != address);
            server.configure(&others.map(|&other| neighbour(other, false)).collect::<String>())?;
            servers.push((server, address));
        }
        Ok(Self { clients, servers, cuts: Mutex::default(), sockets: Mutex::default() })
    }

    /// Lets a command run in the namespace of a server, or else in that of the clients.
    pub fn enter(&self, server: Option<usize>, command: &mut Command) {
        server.map_or(&self.clients, |server| &self.servers[server].0).enter(command);
    }

    /// Connects as a client.
    ///
    /// # Errors
    /// If nobody listens there.
    pub fn connect(&self, address: SocketAddr) -> io::Result<TcpStream> {
        let mut sockets = self.sockets.lock().unwrap_or_else(PoisonError::into_inner);
        if sockets.is_empty() {
            *sockets = self.clients.sockets()?;
        }
        let socket = sockets.pop().ok_or_else(|| io::Error::other("the namespace gave no socket"))?;
        drop(sockets);

        rustix::net::connect(&socket, &address)?;
        Ok(socket.into())
    }

    /// Drops all packets from the first server of each pair to the second, and restores all other links.
    ///
    /// # Errors
    /// If `ip` fails.
    pub fn set_cuts(&self, links: &BTreeSet<(usize, usize)>) -> io::Result<()> {
        let mut cuts = self.cuts.lock().unwrap_or_else(PoisonError::into_inner);

        for (sender, (namespace, _)) in self.servers.iter().enumerate() {
            let changed = cuts.symmetric_difference(links).filter(|link| link.0 == sender);
            let script: String =
                changed.map(|link| neighbour(self.servers[link.1].1, links.contains(link))).collect();
            if !script.is_empty() {
                namespace.configure(&script)?;
                cuts.retain(|link| link.0 != sender);
                cuts.extend(links.iter().filter(|link| link.0 == sender));
            }
        }
        Ok(())
    }
}

fn hardware_address(address: Ipv4Addr) -> String {
    format!("02:00:00:00:00:{:02x}", address.octets()[3])
}

fn neighbour(address: Ipv4Addr, is_cut: bool) -> String {
    let hardware = if is_cut { NOBODY.into() } else { hardware_address(address) };
    format!("neighbour replace {address} lladdr {hardware} dev eth0 nud permanent\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use rustix::net::SocketType;
    use std::net::{TcpListener, UdpSocket};
    use std::time::Duration;

    const CLIENTS: Ipv4Addr = Ipv4Addr::new(198, 51, 100, 254);
    const SERVERS: [Ipv4Addr; 3] =
        [Ipv4Addr::new(198, 51, 100, 1), Ipv4Addr::new(198, 51, 100, 2), Ipv4Addr::new(198, 51, 100, 3)];

    fn bound(network: &Network, server: usize, kind: SocketType) -> OwnedFd {
        let socket = network.servers[server].0.sockets_of(kind).unwrap().remove(0);
        rustix::net::bind(&socket, &SocketAddr::from((SERVERS[server], 7000))).unwrap();
        socket
    }

    /// Sends a datagram on each link, and expects it on all but the cut ones. One that passed a cut would be received by this
    /// call or by the next, which has another `round`.
    fn assert_links(sockets: &[UdpSocket], cuts: &[(usize, usize)], round: u8) {
        for (to, receiver) in sockets.iter().enumerate() {
            let mut senders: Vec<usize> = (0..sockets.len()).filter(|&from| from != to).collect();
            for &from in &senders {
                sockets[from].send_to(&[round, from as u8], (SERVERS[to], 7000)).unwrap();
            }

            senders.retain(|&from| !cuts.contains(&(from, to)));
            while !senders.is_empty() {
                let mut message = [0; 2];
                receiver.recv(&mut message).unwrap();
                assert!(
                    message[0] == round && senders.contains(&message[1].into()),
                    "{message:?} reached {to}"
                );
                senders.retain(|&from| from != usize::from(message[1]));
            }
        }
    }

    #[test]
    #[ignore = "needs ip, privileged namespaces"]
    fn cuts_work_in_privileged_namespaces() {
        a_cut_drops_one_direction_and_spares_the_clients(Namespace::privileged().unwrap());
    }

    #[test]
    #[ignore = "needs ip, user namespaces"]
    fn cuts_work_in_user_namespaces() {
        a_cut_drops_one_direction_and_spares_the_clients(Namespace::unprivileged().unwrap());
    }

    fn a_cut_drops_one_direction_and_spares_the_clients(clients: Namespace) {
        let network = Network::around(clients, CLIENTS, &SERVERS).unwrap();
        let sockets = [0, 1, 2].map(|server| UdpSocket::from(bound(&network, server, SocketType::DGRAM)));
        sockets.iter().for_each(|socket| socket.set_read_timeout(Some(Duration::from_secs(120))).unwrap());
        let listener = bound(&network, 1, SocketType::STREAM);
        rustix::net::listen(&listener, 1).unwrap();

        // A bridge may take a moment to use a new port, and TCP waits for that.
        for address in SERVERS {
            let refusal = network.connect((address, 8000).into()).unwrap_err();
            assert_eq!(refusal.kind(), io::ErrorKind::ConnectionRefused);
        }
        assert_links(&sockets, &[], 0);

        let cuts = [(0, 1), (1, 2), (2, 1)];
        network.set_cuts(&cuts.into()).unwrap();
        assert_links(&sockets, &cuts, 1);
        let _client = network.connect((SERVERS[1], 7000).into()).unwrap();
        assert_eq!(TcpListener::from(listener).accept().unwrap().1.ip(), CLIENTS);

        network.set_cuts(&BTreeSet::new()).unwrap();
        assert_links(&sockets, &[], 2);
    }
}
