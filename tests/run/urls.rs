//! A URL means what it means to the store's own client, or is refused. For PostgreSQL, `psql` is the reference.

use crate::servers::{self, Running, Server, shell};
use crate::support::{Lab, port, program, wait_for};
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::process::{Command, Stdio};

/// Makes certificates in the current folder. `server` and `client` are signed by `middle`, and that by `root`.
const CERTIFICATES: &str = r#"
    key='-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes'
    sign() {
        echo "$4" >extensions
        openssl req $key -keyout $1.key -subj /CN=$2 |
            openssl x509 -req -CA $3.crt -CAkey $3.key -CAcreateserial -extfile extensions -out $1.crt
    }
    for name in root other own; do
        openssl req -x509 $key -keyout $name.key -out $name.crt -subj /CN=$name -addext subjectAltName=DNS:localhost
    done
    sign middle middle root basicConstraints=CA:TRUE
    sign server server middle subjectAltName=DNS:localhost
    sign client certified middle extendedKeyUsage=clientAuth
    cat middle.crt >>server.crt
    cat middle.crt >>client.crt
    cp client.key shared.key && chmod 644 shared.key
"#;

/// PostgreSQL reads only keys that belong to it.
const INSTALL: &str = "for name in server own; do install -m 600 $name.key $name.crt postgres/; done
    chown -R --reference postgres postgres";

/// `ann` needs a password, `secure` also TLS, `plain` its absence, and `certified` a certificate.
const ACCESS: &str = "host all tester 127.0.0.1/32 trust
    host all ann 127.0.0.1/32 password
    hostssl all secure 127.0.0.1/32 password
    hostnossl all plain 127.0.0.1/32 password
    hostssl all certified 127.0.0.1/32 cert
";

struct Postgres {
    lab: Lab,
    port: u16,
    _running: Running,
}

impl Postgres {
    /// A server with this certificate, or without TLS.
    fn start(certificate: Option<&str>) -> Self {
        let lab = Lab::new();
        let Server { url, port, mut command } = servers::postgres(&lab);
        let folder = lab.path().display();
        shell(&format!("set -e; cd {folder}; {CERTIFICATES}{INSTALL}"));
        fs::write(lab.path().join("postgres/pg_hba.conf"), ACCESS).unwrap();

        if let Some(name) = certificate {
            command += &format!(" -l -c ssl_cert_file={name}.crt -c ssl_key_file={name}.key");
            command += &format!(" -c ssl_ca_file={folder}/root.crt");
        }
        let psql = format!("{} -XAtq {url} -c", program("psql").display());
        let running = Server { url, port, command }.start();
        wait_for("PostgreSQL", || shell(&format!("{psql} 'SELECT 1' || true")) == "1\n");

        for user in ["ann", "secure", "plain", "certified"] {
            shell(&format!("{psql} \"CREATE ROLE {user} SUPERUSER LOGIN PASSWORD 'hunter+2'\""));
        }
        Self { lab, port, _running: running }
    }

    /// Puts a file into the folder, which is also the home of the clients.
    fn write(&self, name: &str, text: &str, mode: u32) {
        let path = self.lab.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(&path, text).unwrap();
        fs::set_permissions(path, PermissionsExt::from_mode(mode)).unwrap();
    }

    /// Whether psql connects, and whether tribunal does. A case has variables, and then `USER@HOST?PARAMETERS`.
    fn connects(&self, case: &str) -> (bool, bool, String) {
        let (variables, address) = case.rsplit_once(' ').unwrap_or(("", case));
        let (address, parameters) = address.split_once('?').unwrap_or((address, ""));
        let url = format!("postgres://{address}:{}/postgres?{parameters}", self.port);

        let output = |command: &mut Command| {
            for (name, _) in std::env::vars().filter(|(name, _)| name.starts_with("PG")) {
                command.env_remove(name);
            }
            command.current_dir(self.lab.path()).env("HOME", self.lab.path()).env("PGPASSWORD", "hunter+2");
            command.envs(variables.split_whitespace().filter_map(|variable| variable.split_once('=')));
            command.stdin(Stdio::null()).output().unwrap()
        };

        let psql = output(Command::new(program("psql")).args(["-Xwc", "SELECT 1", &url]));
        let words = "operations=4 --clients 2 --start-timeout 1s --skip-warm-up -m read-committed";
        let ran = self.lab.ran(&output(&mut self.lab.command(words, &[&url])));
        assert!(matches!(ran.code, 0 | 2 | 4) && !ran.text.contains("hunter"), "{case}: {}", ran.text);
        (psql.status.success(), ran.code != 2, ran.text)
    }

    #[track_caller]
    fn both(&self, connect: bool, cases: &[&str]) {
        for case in cases {
            let (psql, tribunal, text) = self.connects(case);
            assert_eq!((psql, tribunal), (connect, connect), "{case}: {text}");
        }
    }
}

#[test]
#[ignore = "needs postgres, setpriv, psql, openssl"]
fn a_postgresql_server_is_trusted_as_psql_trusts_it() {
    let server = Postgres::start(Some("server"));
    server.both(
        true,
        &[
            "secure@127.0.0.1",
            "secure@127.0.0.1?sslmode=allow",
            "secure@127.0.0.1?sslmode=require&channel_binding=prefer&connect_timeout=60",
            "secure@127.0.0.1?sslmode=require&sslrootcert=root.crt",
            "secure@127.0.0.1?sslmode=verify-ca&sslrootcert=root.crt",
            "secure@localhost?sslmode=verify-full&sslrootcert=root.crt&hostaddr=127.0.0.1",
            "PGSSLMODE=verify-full secure@127.0.0.1?sslmode=require",
            "plain@127.0.0.1?sslrootcert=other.crt",
            "certified@127.0.0.1?sslcert=client.crt&sslkey=client.key",
            "certified@127.0.0.1?sslcert=client.crt&sslkey=client.key&sslmode=verify-ca&sslrootcert=root.crt",
        ],
    );
    server.both(
        false,
        &[
            "ann@127.0.0.1?sslmode=require&sslrootcert=other.crt",
            "ann@127.0.0.1?sslmode=verify-ca&sslrootcert=middle.crt",
            "ann@127.0.0.1?sslmode=verify-full&sslrootcert=root.crt",
            "secure@127.0.0.1?sslrootcert=other.crt",
            "secure@127.0.0.1?sslmode=allow&sslrootcert=other.crt",
            "PGSSLROOTCERT=other.crt ann@127.0.0.1?sslmode=require",
            "PGSSLMODE=requier ann@127.0.0.1",
            "PGSSLMODE= ann@127.0.0.1",
            // The machine trusts the server, but the user has named other roots, or none.
            "SSL_CERT_FILE=root.crt ann@localhost?sslmode=verify-full&sslrootcert=other.crt&hostaddr=127.0.0.1",
            "SSL_CERT_FILE=root.crt ann@localhost?sslmode=verify-full",
            "certified@127.0.0.1?sslmode=require&sslcert=client.crt&sslkey=shared.key",
        ],
    );

    // Only newer versions of psql know this value.
    for (roots, connects) in [("root", true), ("other", false)] {
        let (_, tribunal, text) =
            server.connects(&format!("SSL_CERT_FILE={roots}.crt ann@localhost?sslrootcert=system"));
        assert_eq!(tribunal, connects, "{text}");
    }

    server.write(".postgresql/root.crt", &server.lab.read("other.crt"), 0o644);
    server.both(false, &["ann@127.0.0.1?sslmode=require"]);

    server.write(".postgresql/root.crt", &server.lab.read("root.crt"), 0o644);
    server.write(".postgresql/postgresql.crt", &server.lab.read("client.crt"), 0o644);
    server.write(".postgresql/postgresql.key", &server.lab.read("client.key"), 0o600);
    server.both(true, &["certified@127.0.0.1?sslmode=verify-ca"]);

    server.write(".postgresql/root.crl", "", 0o644);
    assert!(server.connects("ann@127.0.0.1?sslmode=verify-ca").2.contains("revoked certificates"));
}

#[test]
#[ignore = "needs postgres, setpriv, psql, openssl"]
fn a_self_signed_certificate_is_its_own_root() {
    let server = Postgres::start(Some("own"));
    server.both(true, &["secure@127.0.0.1?sslmode=require&sslrootcert=own.crt"]);
    server.both(
        false,
        &[
            "ann@127.0.0.1?sslmode=require&sslrootcert=other.crt",
            "ann@127.0.0.1?sslmode=verify-full&sslrootcert=own.crt",
        ],
    );
}

#[test]
#[ignore = "needs postgres, setpriv, psql, openssl"]
fn what_psql_requires_of_a_server_is_not_ignored() {
    let server = Postgres::start(None);
    server.both(
        true,
        &[
            "ann@127.0.0.1?sslrootcert=root.crt",
            "PGPASSWORD= ann@127.0.0.1?password=hunter+2",
            "ann@127.0.0.1?options=-c%20search_path%3Dpublic",
        ],
    );
    server.both(
        false,
        &[
            "ann@127.0.0.1?channel_binding=require",
            "PGCHANNELBINDING=require ann@127.0.0.1",
            "ann@127.0.0.1?gssencmode=require",
            "ann@127.0.0.1?require_auth=scram-sha-256",
            "ann@127.0.0.1?target_session_attrs=standby",
            "PGSERVICE=missing ann@127.0.0.1",
            "ann@127.0.0.1?ssl=true",
            "ann@127.0.0.1?requiressl=1",
            "PGREQUIRESSL=1 ann@127.0.0.1",
            "ann@127.0.0.1?sslmode=require&sslrootcert=root.crt",
            "ann@127.0.0.1?sslmod=require",
            "ann@127.0.0.1?sslmode",
            "ann@127.0.0.1?application_name=a#&sslmode=require",
            // The server does not listen there.
            "PGHOSTADDR=127.0.0.2 ann@127.0.0.1",
            "ann@127.0.0.1?hostaddr=127.0.0.2&host=127.0.0.1",
            "PGHOSTADDR=127.0.0.1 ann@127.0.0.1?hostaddr=127.0.0.2",
        ],
    );

    server.write(".pgpass", "127.0.0.1:*:postgres:ann:hunter\\+2\n", 0o600);
    server.write("private", "*:*:*:plain:hunter+2\n", 0o600);
    server.write("public", "*:*:*:plain:hunter+2\n", 0o644);
    server.both(true, &["PGPASSWORD= ann@127.0.0.1", "PGPASSWORD= plain@127.0.0.1?passfile=private"]);
    server.both(
        false,
        &["PGPASSWORD= PGPASSFILE=private ann@127.0.0.1", "PGPASSWORD= plain@127.0.0.1?passfile=public"],
    );
}

#[test]
#[ignore = "needs postgres, setpriv, psql"]
fn an_error_of_postgresql_quotes_neither_its_source_nor_the_password() {
    let lab = Lab::new();
    let server = servers::postgres(&lab);
    let _running = server.start();
    let psql = format!("{} -XAtq {} -c", program("psql").display(), server.url);
    wait_for("PostgreSQL", || shell(&format!("{psql} 'SELECT 1' || true")) == "1\n");

    let ran = lab.run(&format!("postgres://tester@127.0.0.1:{}/absent", server.port));
    ran.assert(2, "database \"absent\" does not exist");
    assert!(!ran.text.contains("at line"), "{}", ran.text);

    shell(&format!("{psql} \"CREATE ROLE ann LOGIN PASSWORD 'open🐟sesame'\""));
    let url = server.url.replace("tester", "ann");
    let ran = lab.ran(&lab.command("", &[&url]).env("PGPASSWORD", "open🐟sesame").output().unwrap());
    ran.assert(2, "SASLprep prohibits");
    assert!(!ran.text.contains('🐟'), "{}", ran.text);
}

#[test]
#[ignore = "needs mariadbd, mariadb, openssl"]
fn a_mysql_server_is_trusted_only_if_the_named_authority_has_signed() {
    let lab = Lab::new();
    let mut server = servers::mariadb(&lab);
    let folder = lab.path().display();
    shell(&format!("set -e; cd {folder}; {CERTIFICATES}"));
    let users = "CREATE USER secure@localhost IDENTIFIED BY 'hunter2' REQUIRE SSL;
        CREATE USER certified@localhost IDENTIFIED BY 'hunter2' REQUIRE X509;
        GRANT ALL ON test.* TO secure@localhost, certified@localhost;\n";
    fs::write(lab.path().join("users.sql"), users).unwrap();
    server.command += &format!(" --init-file={folder}/users.sql --ssl-ca={folder}/root.crt");
    server.command += &format!(" --ssl-cert={folder}/server.crt --ssl-key={folder}/server.key");
    let _running = server.start();

    // The machine trusts the server, whose certificate is for `localhost`.
    let run = |case: &str| {
        let (address, parameters) = case.split_once('?').unwrap();
        let url = format!("mysql://{address}:{}/test?{parameters}", server.port);
        let words = "operations=4 --clients 2 --start-timeout 2s --skip-warm-up -m read-committed";
        let mut command = lab.command(words, &[&url]);
        command.env("SSL_CERT_FILE", "root.crt").env_remove("SSL_CERT_DIR").env("MYSQL_PWD", "hunter2");
        lab.ran(&command.output().unwrap())
    };

    for case in [
        "secure@127.0.0.1?ssl-ca=root.crt",
        "secure@localhost?ssl-ca=root.crt&ssl-mode=verify_identity",
        "secure@localhost?ssl-ca=root.crt&socket=mariadb/socket",
        "secure@localhost?ssl-mode=verify_ca",
        "certified@127.0.0.1?ssl-ca=root.crt&ssl-cert=client.crt&ssl-key=client.key",
    ] {
        let ran = run(case);
        assert!(matches!(ran.code, 0 | 4), "{case}: {}", ran.text);
    }
    for (case, reason) in [
        ("secure@127.0.0.1?ssl-ca=other.crt", "UnknownIssuer"),
        ("secure@localhost?sslca=other.crt&sslmode=VERIFY_IDENTITY", "UnknownIssuer"),
        ("secure@127.0.0.1?ssl-ca=root.crt&ssl-mode=verify_identity", "not valid for name"),
        ("secure@127.0.0.1?ssl-mode=verify_ca", "not valid for name"),
        ("secure@127.0.0.1?ssl-ca=absent.crt", "cannot be used"),
        ("certified@127.0.0.1?ssl-ca=root.crt", "Access denied"),
    ] {
        run(case).assert(2, reason);
    }
}

#[test]
fn no_driver_ignores_a_parameter() {
    let (lab, server) = (Lab::new(), format!("127.0.0.1:{}", port()));
    for (url, reason) in [
        ("postgres://SERVER/shop?sslmode=require&swordfish=1", "parameter 2 of the URL is unknown"),
        ("postgres://SERVER/shop?ssl_min_protocol_version=TLSv1.3", "only with these values"),
        ("postgres://SERVER/shop?sslcrl=revoked.crl", "`sslcrl` in the URL is not supported"),
        ("postgres://SERVER/shop?sslrootcert=system&sslmode=require", "needs `sslmode=verify-full`"),
        ("postgres://SERVER/shop?host=127.0.0.1,127.0.0.2", "a list of hosts"),
        ("postgres://SERVER/shop?user=ann%00database%00other", "%00"),
        ("mysql://SERVER/shop?useSSL=true", "no parameters but"),
        ("mysql://SERVER/shop?ssl-mode=required&ssl-ca=root.crt", "`ssl-ca` needs"),
        ("mysql://SERVER/shop#ssl-mode=required", "write # as %23"),
        ("redis://SERVER?ssl=true", "no parameters but `protocol`"),
        ("rediss://SERVER?ssl_ca_certs=root.crt", "no parameters but `protocol`"),
        ("redis://SERVER#insecure", "write # as %23"),
        ("etcd://SERVER?cacert=root.crt", "no parameters"),
    ] {
        let ran = lab.run(&url.replace("SERVER", &server));
        ran.assert(2, reason);
        assert!(!ran.text.contains("swordfish"), "{}", ran.text);
    }
}
