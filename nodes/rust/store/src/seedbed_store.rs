//! Connects an embedded store to Seedbed's scenario servers/store: implement `Store`, and call
//! `serve::<YourStore>()` in `main`.

use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::sync::RwLock;
use std::{env, fs, panic, process, thread};

pub type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;
/// A key with its new value, which may be empty. `None` deletes the key.
pub type Change<'a> = (&'a [u8], Option<&'a [u8]>);

/// How to open the store. Each run draws the numbers.
#[allow(dead_code)]
pub struct Settings {
    pub directory: PathBuf,
    /// For caches and thresholds.
    pub buffer_bytes: usize,
    /// 0 to 7, for modes.
    pub variant: usize,
}

/// An open store, which threads use concurrently.
pub trait Store: Sized + Send + Sync {
    /// False if a crash may leave any part of a commit.
    const ATOMIC: bool = true;

    fn open(settings: &Settings) -> Result<Self>;
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>>;
    /// Returns once the changes are durable.
    fn commit(&self, changes: &[Change]) -> Result<()>;
    fn close(self) -> Result<()> {
        Ok(())
    }
    fn compact(&self) -> Result<()> {
        Ok(())
    }
    /// All keys, or `None` if the store cannot list them.
    fn keys(&self) -> Result<Option<Vec<Vec<u8>>>> {
        Ok(None)
    }
}

/// Opens the store and serves the workload. A panic of any thread aborts the process.
pub fn serve<S: Store>() {
    let print_panic = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        print_panic(panic);
        process::abort();
    }));
    or_exit(listen::<S>(), "the adapter cannot start");
}

fn exit(message: &str) -> ! {
    eprintln!("{message}");
    process::exit(1)
}

fn or_exit<T>(result: Result<T>, what: &str) -> T {
    result.unwrap_or_else(|error| exit(&format!("{what}: {error}")))
}

fn open<S: Store>(settings: &Settings) -> Option<S> {
    Some(or_exit(S::open(settings), "the store does not open"))
}

fn listen<S: Store>() -> Result<()> {
    let usage = "run this adapter with: seedbed hunt servers/store --command ...";
    let settings = &Settings {
        directory: env::var("STORE_DIRECTORY").or(Err(usage))?.into(),
        buffer_bytes: env::var("STORE_BUFFER_BYTES")?.parse()?,
        variant: env::var("STORE_VARIANT")?.parse()?,
    };
    let marker = env::var("STORE_CREATED")?;
    let is_new = !Path::new(&marker).exists();
    if is_new && settings.directory.exists() {
        fs::remove_dir_all(&settings.directory)?;
    }
    if !settings.directory.exists() {
        fs::create_dir(&settings.directory)?;
        fs::File::open(settings.directory.join(".."))?.sync_all()?;
    }
    let store = &RwLock::new(open::<S>(settings));
    if is_new {
        fs::write(marker, "")?;
    }
    let listener = TcpListener::bind("0.0.0.0:7070")?;
    thread::scope(|scope| {
        for peer in listener.incoming().flatten() {
            scope.spawn(move || converse(&peer, store, settings));
        }
    });
    Ok(())
}

fn converse<S: Store>(
    mut peer: &TcpStream,
    store: &RwLock<Option<S>>,
    settings: &Settings,
) -> std::io::Result<()> {
    let greeting = if S::ATOMIC { "atomic" } else { "not-atomic" };
    writeln!(peer, "{greeting}")?;
    for line in BufReader::with_capacity(1 << 16, peer).lines() {
        let line = line?;
        let (request, words) = line.split_once(' ').unwrap_or((&line, ""));
        let reply = match request {
            "" => continue,
            "exit" => exit(&format!("the store returned an error: {words}")),
            "reopen" => {
                let mut store = store.write().unwrap();
                or_exit(store.take().unwrap().close(), "the store does not close");
                *store = open(settings);
                "ok".to_string()
            }
            _ => execute(store.read().unwrap().as_ref().unwrap(), request, words)
                .unwrap_or_else(|error| format!("error {request}: {error}").replace('\n', " ")),
        };
        peer.write_all((reply + "\n").as_bytes())?;
    }
    Ok(())
}

fn push_word(reply: &mut String, separator: char, word: &[u8]) {
    reply.push(separator);
    match std::str::from_utf8(word) {
        Ok(text) if !text.contains(' ') && !text.contains('\n') => reply.push_str(text),
        _ => reply.push_str(&String::from_utf8_lossy(word).replace([' ', '\n'], "?")),
    }
}

fn parse_change(word: &str) -> Change<'_> {
    match word.split_once('=') {
        Some((key, value)) => (key.as_bytes(), Some(value.as_bytes())),
        None => (word.as_bytes(), None),
    }
}

fn execute(store: &impl Store, request: &str, words: &str) -> Result<String> {
    let mut reply = "ok".to_string();
    match request {
        "get" => {
            for key in words.split(' ').map(str::as_bytes) {
                push_word(&mut reply, ' ', key);
                if let Some(value) = store.get(key)? {
                    push_word(&mut reply, '=', &value);
                }
            }
        }
        "commit" => store.commit(&words.split(' ').map(parse_change).collect::<Vec<_>>())?,
        "compact" => store.compact()?,
        "keys" => match store.keys()? {
            Some(keys) => keys.iter().for_each(|key| push_word(&mut reply, ' ', key)),
            None => return Ok("unsupported".into()),
        },
        _ => return Ok("unsupported".into()),
    }
    Ok(reply)
}
