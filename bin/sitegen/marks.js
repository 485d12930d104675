// Appended to mdBook's searcher.js by search.py.

/** The words that the search index knows, so without "the" or "is". */
function significantWords(words) {
  return words.filter((word) => !Object.hasOwn(elasticlunr.defaultStopWords, word.toLowerCase()));
}

/** Matches whole words that begin with a searched word or its stem, as the search does. */
function wordPattern(searched) {
  const words = significantWords(searched);
  // A short stem, such as "us" for "use", begins too many other words.
  const stems = words.map((word) => elasticlunr.stemmer(word.toLowerCase())).filter((stem) => stem.length > 3);
  const starts = [...words, ...stems].map((start) => start.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"));
  return new RegExp(`(?<![\\p{L}\\p{N}])(?:${starts.join("|") || "(?!)"})[\\p{L}\\p{N}]*`, "giu");
}
