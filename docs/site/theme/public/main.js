// DocFX demands every word of a query, even those that its index omits, such as "how". It also takes punctuation
// as syntax. So a question or "raft.listen" would find nothing. This ranks the pages that have any of the words.
class SearchWorker extends Worker {
  #words = []

  constructor(url, options) {
    super(url, options)
    this.addEventListener('message', ({ data }) => {
      if (data.e === 'query-ready') data.d.sort((one, other) => this.#tierOf(one) - this.#tierOf(other))
    })
  }

  postMessage(message) {
    if (!message.q) return super.postMessage(message)

    this.#words = message.q.match(/[\p{L}\p{N}_']+/gu) ?? []
    if (this.#words.length > 0) super.postMessage({ q: this.#words.join(' ') })
  }

  // The API's many short pages would bury the manual, so they come last, unless the query is a type's name.
  #tierOf({ href, title }) {
    if (href.startsWith('docs/') || href === 'index.html') return 1

    const isNamedType = this.#words.length === 1 && title.split(/[ <]/)[1] === this.#words[0]
    return isNamedType ? 0 : 2
  }
}

export default {
  start: () => { window.Worker = SearchWorker },
}
