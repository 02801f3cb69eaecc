//! Real servers on the loopback interface, without telemetry and discovery.

use crate::support::{Lab, port, program, wait_for};
use std::net::TcpStream;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::process::{Child, Command, Stdio};

/// A server that has not been started.
pub(crate) struct Server {
    pub(crate) url: String,
    pub(crate) port: u16,
    /// The shell command that runs it.
    pub(crate) command: String,
}

/// A server that the test has started. Dropping it ends it.
pub(crate) struct Running(Child);

impl Server {
    pub(crate) fn start(&self) -> Running {
        let mut shell = Command::new("sh");
        shell.args(["-c", &format!("exec {}", self.command)]).stdout(Stdio::null()).stderr(Stdio::null());
        let running = Running(shell.spawn().unwrap());
        wait_for(&self.command, || TcpStream::connect(("127.0.0.1", self.port)).is_ok());
        running
    }

    /// Lets each run of the lab start it.
    pub(crate) fn add_to(&self, lab: &mut Lab) {
        lab.share(&[&self.url, "--start", &self.command]);
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        // PostgreSQL ends its other processes only on a signal that it can handle.
        _ = Command::new("sh").args(["-c", &format!("kill -TERM {}", self.0.id())]).status();
        std::thread::sleep(std::time::Duration::from_millis(300));
        _ = self.0.kill();
        _ = self.0.wait();
    }
}

/// The output of a shell command that must succeed.
#[track_caller]
pub(crate) fn shell(line: &str) -> String {
    let output = Command::new("sh").args(["-c", line]).current_dir("/").output().unwrap();
    assert!(output.status.success(), "{line}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

fn is_root(lab: &Lab) -> bool {
    lab.path().metadata().unwrap().uid() == 0
}

/// The user `tester` needs no password. All others need theirs.
pub(crate) fn postgres(lab: &Lab) -> Server {
    let [initdb, postgres] = [program("initdb"), program("postgres")].map(|path| path.display().to_string());
    let data = lab.path().join("postgres").display().to_string();
    let port = port();

    // PostgreSQL refuses to run as root.
    let user = if is_root(lab) { "setpriv --reuid=postgres --regid=postgres --clear-groups " } else { "" };
    std::fs::set_permissions(lab.path(), PermissionsExt::from_mode(0o777)).unwrap();
    shell(&format!("{user}{initdb} --no-sync --locale=C -U tester -D {data}"));
    let access = "host all tester 127.0.0.1/32 trust\nhost all all 127.0.0.1/32 scram-sha-256\n";
    std::fs::write(format!("{data}/pg_hba.conf"), access).unwrap();

    Server {
        url: format!("postgres://tester@127.0.0.1:{port}/postgres"),
        port,
        command: format!("{user}{postgres} -D {data} -p {port} -h 127.0.0.1 -k '' -c fsync=off"),
    }
}

/// PgBouncer in transaction mode, with fewer sessions than a run has clients.
pub(crate) fn pgbouncer(lab: &Lab, postgres: &Server) -> Server {
    let pgbouncer = program("pgbouncer").display().to_string();
    let file = lab.path().join("pgbouncer.ini");
    let port = port();
    let settings = format!(
        "[databases]\npostgres = host=127.0.0.1 port={} user=tester\n\
         [pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = {port}\nunix_socket_dir =\nauth_type = any\n\
         pool_mode = transaction\ndefault_pool_size = 4\n",
        postgres.port
    );
    std::fs::write(&file, settings).unwrap();

    let user = if is_root(lab) { "-u postgres" } else { "" };
    Server {
        url: format!("postgres://tester@127.0.0.1:{port}/postgres"),
        port,
        command: format!("{pgbouncer} {user} {}", file.display()),
    }
}

pub(crate) fn mariadb(lab: &Lab) -> Server {
    let [install, server] =
        [program("mariadb-install-db"), program("mariadbd")].map(|path| path.display().to_string());
    let data = lab.path().join("mariadb").display().to_string();
    let port = port();

    let user = if is_root(lab) { "--user=root" } else { "" };
    let options = format!("--no-defaults {user} --datadir={data} --innodb-log-file-size=16M");
    shell(&format!("{install} {options} --auth-root-authentication-method=normal"));
    Server {
        url: format!("mysql://root@127.0.0.1:{port}/test"),
        port,
        command: format!(
            "{server} {options} --bind-address=127.0.0.1 --port={port} --socket={data}/socket --innodb-flush-log-at-trx-commit=2"
        ),
    }
}

pub(crate) fn redis(lab: &Lab, options: &str) -> Server {
    let server = program("redis-server").display().to_string();
    let port = port();
    let data = lab.path().join(format!("redis-{port}"));
    std::fs::create_dir(&data).unwrap();

    Server {
        url: format!("redis://127.0.0.1:{port}"),
        port,
        command: format!("{server} --bind 127.0.0.1 --port {port} --dir {} {options}", data.display()),
    }
}

pub(crate) fn etcd(lab: &Lab, members: usize) -> Vec<Server> {
    let etcd = program("etcd").display().to_string();
    let peers: Vec<String> = (0..members).map(|_| format!("http://127.0.0.1:{}", port())).collect();
    let cluster: Vec<String> =
        peers.iter().enumerate().map(|(member, peer)| format!("m{member}={peer}")).collect();

    let member = |(member, peer): (usize, &String)| {
        let port = port();
        let command = format!(
            "{etcd} --name m{member} --data-dir {}/etcd-{port} --initial-cluster {} --heartbeat-interval 50 --election-timeout 500 \
             --listen-peer-urls {peer} --initial-advertise-peer-urls {peer} \
             --listen-client-urls http://127.0.0.1:{port} --advertise-client-urls http://127.0.0.1:{port}",
            lab.path().display(),
            cluster.join(",")
        );
        Server { url: format!("etcd://127.0.0.1:{port}"), port, command }
    };
    peers.iter().enumerate().map(member).collect()
}

/// SeaweedFS with the bucket `test`. The lab gets its keys.
pub(crate) fn s3(lab: &mut Lab) -> (Server, Running) {
    let weed = program("weed").display().to_string();
    let data = lab.path().display().to_string();
    let identity = r#"{"identities":[{"name":"tester","actions":["Admin","Read","Write","List"],
        "credentials":[{"accessKey":"tester","secretKey":"hunter2hunter2"}]}]}"#;
    std::fs::write(format!("{data}/s3.json"), identity).unwrap();
    lab.variables.extend([("AWS_ACCESS_KEY_ID", "tester"), ("AWS_SECRET_ACCESS_KEY", "hunter2hunter2")]);

    let [master, master_grpc, s3] = [port(), port(), port()];
    let others = ["volume.port", "volume.port.grpc", "filer.port", "filer.port.grpc", "s3.port.grpc"];
    let others = others.map(|name| format!("-{name}={}", port())).join(" ");
    let command = format!(
        "{weed} server -dir={data} -ip=127.0.0.1 -ip.bind=127.0.0.1 -s3.ip.bind=127.0.0.1 -master.telemetry=false \
         -master.volumeSizeLimitMB=16 -volume.max=32 -volume.preStopSeconds=0 -master.port={master} -master.port.grpc={master_grpc} \
         -s3 -s3.config={data}/s3.json -s3.port={s3} -s3.port.iceberg=0 {others}"
    );

    let server = Server { url: format!("s3://test/tests?endpoint=http://127.0.0.1:{s3}"), port: s3, command };
    let running = server.start();
    shell(&format!(
        "echo s3.bucket.create -name test | {weed} shell -master=127.0.0.1:{master}.{master_grpc}"
    ));
    (server, running)
}
