// DocFX splits the pages' words at dots, but not those of a query, so "raft.listen" would find nothing.
function splitQueryAtDots({ target }) {
  if (target.id !== 'search-query' || !target.value.includes('.')) return

  const cursor = target.selectionStart
  target.value = target.value.replaceAll('.', ' ')
  target.setSelectionRange(cursor, cursor)
}

export default {
  start: () => document.addEventListener('input', splitQueryAtDots, { capture: true }),
}
