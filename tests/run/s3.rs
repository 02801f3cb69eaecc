//! The S3 driver on a store that lists objects in short pages.

use crate::support::Lab;
use std::collections::BTreeSet;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::thread;

const PAGE: usize = 2;

const WORDS: &str = "--workload set --keys 1 --clients 8 -m linearizable --skip-warm-up operations=300";

/// Each request is atomic.
#[derive(Default)]
struct Bucket {
    names: BTreeSet<String>,
    /// Once a folder needs several pages, a listing shows new objects only after another has ended.
    delays: bool,
    unlisted: BTreeSet<String>,
}

impl Bucket {
    /// Serves it until the tests end, and returns its URL.
    fn serve(self) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("s3://bucket?endpoint=http://{}", listener.local_addr().unwrap());
        let bucket = Arc::new(Mutex::new(self));

        thread::spawn(move || {
            for connection in listener.incoming() {
                let bucket = Arc::clone(&bucket);
                thread::spawn(move || serve_connection(&connection.unwrap(), &bucket));
            }
        });
        url
    }

    fn respond(&mut self, method: &str, target: &str) -> (u16, String) {
        let target = target.replace("%2F", "/");
        let (path, query) = target.split_once('?').unwrap_or((&target, ""));
        let name = path.strip_prefix("/bucket/").unwrap();
        let parameter =
            |name: &str| query.split('&').find_map(|pair| pair.strip_prefix(name)).unwrap_or_default();

        match method {
            "PUT" => self.put(name),
            "DELETE" => _ = self.names.remove(name),
            _ if name.is_empty() => {
                return (200, self.page(parameter("prefix="), parameter("continuation-token=")));
            }
            _ if !self.names.contains(name) => return (404, "<Code>NoSuchKey</Code>".into()),
            _ => {}
        }
        (200, "0".into())
    }

    fn put(&mut self, name: &str) {
        let folder = name.trim_end_matches(|letter| letter != '/');
        if self.delays && self.listed(folder, "").len() > PAGE {
            self.unlisted.insert(name.into());
        }
        self.names.insert(name.into());
    }

    /// Elements are numbers that grow. In the order of their last digits, new ones land on any page.
    fn listed(&self, prefix: &str, after: &str) -> Vec<&String> {
        let rank = |name: &str| String::from_iter(name.chars().rev());
        let mut names = Vec::from_iter(self.names.difference(&self.unlisted));
        names.retain(|name| name.starts_with(prefix));
        names.retain(|name| rank(name) > rank(after));
        names.sort_by_cached_key(|name| rank(name));
        names
    }

    fn page(&mut self, prefix: &str, after: &str) -> String {
        let names = self.listed(prefix, after);
        let mut xml = String::new();
        for name in names.iter().take(PAGE) {
            xml += &format!(
                "<Contents><Key>{name}</Key><LastModified>2020-01-01T00:00:00Z</LastModified>\
                 <ETag>x</ETag><Size>1</Size></Contents>"
            );
        }

        if names.len() > PAGE {
            let last = names[PAGE - 1];
            xml += &format!(
                "<IsTruncated>true</IsTruncated><NextContinuationToken>{last}</NextContinuationToken>"
            );
        } else {
            self.unlisted.clear();
        }
        let namespace = "http://s3.amazonaws.com/doc/2006-03-01/";
        format!("<ListBucketResult xmlns=\"{namespace}\"><MaxKeys>1000</MaxKeys>{xml}</ListBucketResult>")
    }
}

fn serve_connection(mut connection: &TcpStream, bucket: &Mutex<Bucket>) -> Option<()> {
    let mut reader = BufReader::new(connection);
    loop {
        let lines = reader.by_ref().lines().map_while(Result::ok);
        let head = Vec::from_iter(lines.take_while(|line| !line.is_empty()));
        let length = head.iter().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
        reader.read_exact(&mut vec![0; length.unwrap_or(0)]).ok()?;

        let mut request = head.first()?.split(' ');
        let (status, body) = bucket.lock().unwrap().respond(request.next()?, request.next()?);
        let response =
            format!("HTTP/1.1 {status} -\r\nETag: x\r\nContent-Length: {}\r\n\r\n{body}", body.len());
        connection.write_all(response.as_bytes()).ok()?;
    }
}

#[test]
fn a_listing_in_pages_does_not_blame_a_correct_store() {
    let ran = Lab::new().passes(&format!("{} {WORDS}", Bucket::default().serve()), &[]);

    let is_paged = |line: &serde_json::Value| line["value"].as_array().is_some_and(|set| set.len() > PAGE);
    assert!(ran.lines().iter().any(is_paged) && ran.count("info") == 0, "{}", ran.text);
}

#[test]
fn a_repeated_listing_does_not_hide_a_delay() {
    let url = Bucket { delays: true, ..Bucket::default() }.serve();
    Lab::new().finds(&format!("{url} {WORDS}"), &[], "VIOLATED");
}
