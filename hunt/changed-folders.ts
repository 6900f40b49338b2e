type Hashes = Readonly<Record<string, string>>;

/** Names the folders whose content is not what a case has recorded. A folder that has only moved with its project is the same. */
export function listChangedFolders(saved: Hashes, present: Hashes): string[] {
  const listUnmatched = (these: Hashes, those: Hashes): string[] => {
    const moved = Object.keys(those).flatMap((name) => (name in these ? [] : those[name]));
    return Object.keys(these).filter((name) =>
      name in those ? these[name] !== those[name] : !moved.includes(these[name]),
    );
  };
  return [...new Set([...listUnmatched(present, saved), ...listUnmatched(saved, present)])];
}
